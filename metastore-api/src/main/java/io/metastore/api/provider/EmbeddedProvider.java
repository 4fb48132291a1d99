package io.metastore.api.provider;

import java.nio.file.Path;

/**
 * Service that opens stores in this JVM, found by {@link java.util.ServiceLoader}. Thread-safe.
 *
 * @param <O> always {@code EmbeddedSetup}, which describes both methods
 * @param <S> always {@code Metastore}
 */
public interface EmbeddedProvider<O, S> {
  /** Stands for a bump in {@link #restore} if the revision is to jump over all earlier ones. */
  long JUMP = -1;

  /** Opens a store. A failure leaves nothing running. */
  S open(O setup);

  /** Fills the directory of a founder from a snapshot or an archive. */
  void restore(Path file, O setup, long revisionBump);
}
