package io.metastore.core.reply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ExtensionRegistryLite;
import io.metastore.core.message.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Some records of a {@link DeferredList}, which need about as much memory as their encoding. Small
 * records are therefore kept encoded. Large ones stay objects, which saves a copy. Immutable.
 */
final class Piece {
  /** Follows the last piece of a list. */
  static final Piece END = new Piece(0, 0, List.of(), new byte[0]);

  /** Average size of records from which their objects add at most a sixteenth. */
  private static final int LARGE_RECORD_BYTES = 16 * ReplyLimit.OBJECT_OVERHEAD_BYTES;

  /** Small, so that a large value goes to the stream directly. */
  private static final int BUFFER_BYTES = 256;

  private final int field;
  private final int bytes;
  // One of the two is empty.
  private final List<KeyValue> large;
  private final byte[] encoded;

  private Piece(int field, int bytes, List<KeyValue> large, byte[] encoded) {
    this.field = field;
    this.bytes = bytes;
    this.large = large;
    this.encoded = encoded;
  }

  /**
   * Returns a piece.
   *
   * @param field number of the repeated field that the records belong to
   * @param bytes size of their encoding
   */
  static Piece of(List<KeyValue> records, int field, int bytes) {
    if (bytes >= (long) LARGE_RECORD_BYTES * records.size()) {
      return new Piece(field, bytes, records, END.encoded);
    }
    byte[] encoded = new byte[bytes];
    try {
      encode(records, field, CodedOutputStream.newInstance(encoded));
    } catch (IOException e) {
      throw new UncheckedIOException("an array of the computed size was too small", e);
    }
    return new Piece(field, bytes, List.of(), encoded);
  }

  private static void encode(List<KeyValue> records, int field, CodedOutputStream out)
      throws IOException {
    for (KeyValue kv : records) {
      out.writeMessage(field, kv);
    }
    out.flush();
  }

  /** Returns the size of the encoding; 0 after the last piece. */
  int bytes() {
    return bytes;
  }

  /** Writes the encoding. */
  void writeTo(OutputStream out) throws IOException {
    if (large.isEmpty()) {
      out.write(encoded);
    } else {
      encode(large, field, CodedOutputStream.newInstance(out, BUFFER_BYTES));
    }
  }

  List<KeyValue> records() {
    List<KeyValue> records = new ArrayList<>(large);
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    try {
      while (in.readTag() != 0) {
        records.add(in.readMessage(KeyValue.parser(), ExtensionRegistryLite.getEmptyRegistry()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot decode a piece that was encoded here", e);
    }
    return records;
  }
}
