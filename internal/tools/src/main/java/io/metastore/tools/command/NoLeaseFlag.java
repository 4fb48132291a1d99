package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.protocol.history.BatchedWrites;
import io.metastore.protocol.history.BatchedWrites.Write;
import io.metastore.tools.terminal.CommandOutput;
import picocli.CommandLine.Option;

/** Flag {@code --no-lease} of the commands that overwrite keys. */
final class NoLeaseFlag {
  @Option(
      names = "--no-lease",
      description =
          "Take an existing key off its lease, so that it stays. Default: keep the lease.")
  private boolean set;

  boolean isSet() {
    return set;
  }

  /** Returns the put of a key. */
  Write put(Bytes key, Bytes value) {
    return set ? Write.put(key, value) : Write.keepingAnyLease(key, value);
  }

  /** Tells the user of written keys that will end with a lease. */
  static void noteKept(CommandOutput out, BatchedWrites writes) {
    if (writes.keptLeases() > 0) {
      out.note(
          "Kept the lease of " + Notation.count(writes.keptLeases(), "key") + "; see --no-lease.");
    }
  }
}
