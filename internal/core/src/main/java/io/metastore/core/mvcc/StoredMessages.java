package io.metastore.core.mvcc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.metastore.api.storage.StorageException;

/** Decoder of the rows that hold a protobuf message. Stateless. */
public final class StoredMessages {
  private StoredMessages() {}

  /** Decodes a row, or throws a {@link StorageException} that calls it {@code what}. */
  public static <T> T decode(Parser<T> parser, byte[] row, String what) {
    try {
      return parser.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new StorageException(what + " is damaged", e);
    }
  }
}
