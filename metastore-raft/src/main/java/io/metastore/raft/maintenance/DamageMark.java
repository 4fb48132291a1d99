package io.metastore.raft.maintenance;

import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.mvcc.SeparateValues;
import io.metastore.core.task.Failures;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.apply.ReplaceableEngine;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Empty file which says that damage has stopped the member, so that the next start verifies the
 * store before it writes to it (ADR 39). Stateless.
 */
public final class DamageMark {
  static final String FILE = "damaged-store";

  private static final Logger LOG = LoggerFactory.getLogger(DamageMark.class);

  private DamageMark() {}

  /** Leaves the mark if the failure that stops a member is damage. */
  public static void stoppedBy(Throwable failure, Path dataDirectory) {
    if (Failures.isDamage(failure)) {
      try {
        // Not synced: without the file, the member only stops once more.
        var _ = dataDirectory.resolve(FILE).toFile().createNewFile();
      } catch (IOException e) {
        LOG.warn("cannot record that the store is damaged", e);
      }
    }
  }

  /** Verifies a marked store, and returns its damage. Removes the mark if there is none. */
  public static Optional<StorageException> verify(
      String name, Path dataDirectory, ReplaceableEngine engine)
      throws IOException, InterruptedException {
    Path mark = dataDirectory.resolve(FILE);
    if (!Files.exists(mark)) {
      return Optional.empty();
    }
    LogLine.info(LOG)
        .asEvent()
        .addKeyValue("name", name)
        .log("damage has stopped the last run, verifying the store");
    if (new FileVerifier(name, engine, FileVerifier.SOON).verify(true) && hasIntactValues(engine)) {
      Files.delete(mark);
    }
    return engine.damage().known();
  }

  /** Intact files may lack a value, at which the log would stop the member again. */
  private static boolean hasIntactValues(ReplaceableEngine engine) throws InterruptedException {
    try (StorageView view = engine.view()) {
      SeparateValues.verify(view);
      return true;
    } catch (StorageException e) {
      if (!e.isDamage()) {
        throw e;
      }
      return false; // The engine has recorded the damage.
    }
  }

  /** Returns the refusal to start with a store that cannot be rebuilt for this reason. */
  public static StartException refusal(Path dataDirectory, String reason, StorageException damage) {
    return new StartException(
        FileErrors.isReadError(damage) ? StartException.Kind.DISK : StartException.Kind.DATA,
        "data-dir",
        dataDirectory.toString(),
        "the store is damaged, and "
            + reason
            + ": "
            + damage.getMessage()
            + "; without either, `metastore snapshot save --salvage --data-dir` saves the readable keys",
        damage);
  }
}
