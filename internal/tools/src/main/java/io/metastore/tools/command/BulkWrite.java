package io.metastore.tools.command;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.api.storage.StorageException;
import io.metastore.protocol.history.BatchedWrites.Written;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.StopSignals.StopSignal;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.ProgressBar;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

/** Write in several transactions, which says how far it got if a failure or a signal stops it. */
final class BulkWrite implements AutoCloseable {
  private final ClientCommand command;
  private final long keys;
  private final ProgressBar bar;
  private final StopSignals signals = StopSignals.open();
  private long done;

  /** Sender of the transactions. */
  @FunctionalInterface
  interface Transactions {
    Written send() throws IOException;
  }

  BulkWrite(ClientCommand command, String label, long keys) {
    this.command = command;
    this.keys = keys;
    bar = command.out().progress(label, keys);
  }

  /** Sets the number of keys that are written. */
  void progress(long written) {
    done = written;
    bar.show(written);
  }

  /**
   * Sends the transactions.
   *
   * @param remedy returns the sentences that say how to undo or finish the work after a failure
   */
  Written run(Transactions transactions, Function<Exception, String> remedy) {
    try {
      Written written = transactions.send();
      if (!written.conflicts().isEmpty()) {
        throw new CommandFailure(
            ExitCodes.CONFLICT,
            SafeText.key(written.conflicts().getFirst()) + " has changed since the preview");
      }
      return written;
    } catch (MetastoreException | CommandFailure | IOException | StorageException e) {
      Optional<StopSignal> signal = signals.poll();
      CommandFailure cause =
          signal
              .map(got -> new CommandFailure(got.exitCode(), "stopped by SIG" + got))
              .orElseGet(() -> explain(e));
      boolean unknown = e instanceof UnknownOutcomeException;
      String state =
          done == 0 && !unknown
              ? "nothing was written"
              : "%d of %d keys are written%s. %s"
                  .formatted(
                      done,
                      keys,
                      unknown ? ", and perhaps those of one more transaction" : "",
                      remedy.apply(e));
      throw new CommandFailure(cause.exitCode(), cause.getMessage() + "; " + state);
    }
  }

  private CommandFailure explain(Exception failure) {
    return switch (failure) {
      case MetastoreException e -> command.explain(e);
      case CommandFailure e -> e;
      default -> new CommandFailure(ExitCodes.FAILED, "cannot read: " + failure.getMessage());
    };
  }

  @Override
  public void close() {
    signals.close();
    bar.close();
  }
}
