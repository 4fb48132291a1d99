package io.metastore.app.audit;

import com.google.protobuf.ByteString;
import java.util.List;

/** Receiver of the lines of the audit log. Thread-safe. */
public interface AuditLog extends AutoCloseable {
  /** Log of a member that has none. */
  AuditLog OFF = line -> {};

  /** Adds a line, or counts it as lost. Never blocks. */
  void add(AuditLine line);

  /** Returns the prefixes of the keys whose writes are logged. */
  default List<ByteString> prefixes() {
    return List.of();
  }

  /** Writes the waiting lines, unless the disk takes too long. */
  @Override
  default void close() {}
}
