package io.metastore.backup.bolt;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Iteration over sorted entries. Belongs to one thread. */
@FunctionalInterface
interface EntryCursor {
  /** Returns the next entry; null if there is none. */
  @Nullable Element next() throws IOException;
}
