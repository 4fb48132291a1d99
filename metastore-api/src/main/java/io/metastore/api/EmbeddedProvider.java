package io.metastore.api;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.nio.file.Path;

/**
 * Service that opens stores in this JVM, found by {@link java.util.ServiceLoader}. Programs use
 * {@link Metastore#embedded} instead. Thread-safe.
 */
public interface EmbeddedProvider {
  /** Stands for a bump in {@link #restore} if the revision is to jump over all earlier ones. */
  long JUMP = -1;

  /**
   * Opens a store, as described for {@link Metastore#open}.
   *
   * @throws io.metastore.api.error.RefusedException if the store cannot be opened; nothing is left
   *     running
   */
  Metastore open(OpenOptions options);

  /** Opens the store with all options. The default supports only those of {@link OpenOptions}. */
  default Metastore openWith(EmbeddedSetup setup) {
    refuseIf(setup.cluster().isPresent(), "has no automatic membership");
    refuseIf(!setup.backups().isEmpty(), "saves no backups");
    refuseIf(setup.finalizeUpgradesAfter().isPresent(), "does not finalize upgrades");
    refuseIf(setup.requestLimit().isPresent() || setup.txnLimit().isPresent(), "has fixed limits");
    return open(setup.options());
  }

  private void refuseIf(boolean wanted, String lack) {
    if (wanted) {
      throw new RefusedException(ErrorCode.NOT_CAPABLE, getClass().getName() + " " + lack);
    }
  }

  /**
   * Restores a snapshot, as described for {@link Administration#restoreSnapshot(Path, OpenOptions,
   * long)}, or with {@link #JUMP} as for the method without a bump. The default refuses.
   */
  default void restore(Path file, OpenOptions member, long revisionBump) {
    throw new RefusedException(
        ErrorCode.NOT_CAPABLE, getClass().getName() + " does not restore snapshots");
  }
}
