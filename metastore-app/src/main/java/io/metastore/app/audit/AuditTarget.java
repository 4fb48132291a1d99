package io.metastore.app.audit;

import java.io.Closeable;
import java.io.IOException;

/** Destination of the audit log. Belongs to one thread. */
@FunctionalInterface
interface AuditTarget extends Closeable {
  /** Appends whole lines. */
  void append(byte[] lines) throws IOException;

  @Override
  default void close() throws IOException {}
}
