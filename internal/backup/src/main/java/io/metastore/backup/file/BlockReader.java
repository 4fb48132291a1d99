package io.metastore.backup.file;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.metastore.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Reader of the blocks of a backup file, each of which it checks. Belongs to one thread. */
final class BlockReader implements AutoCloseable {
  private static final String ADVICE = "; use another backup";

  /** Deflate packs no better than this, so a block cannot claim more memory. */
  private static final long RATIO_MAX = 1032;

  private static final int SIZE_MAX = Integer.MAX_VALUE - 16;

  /** Receiver of records. */
  @FunctionalInterface
  interface Receiver<T> {
    void add(T record) throws IOException;
  }

  private final String file;
  private final InputStream in;
  private final Inflater inflater = new Inflater(true);
  private long offset;
  private long next;
  private long number;
  // The unread records of the last block.
  private CodedInputStream records = CodedInputStream.newInstance(new byte[0]);

  /**
   * Creates a reader.
   *
   * @param file name of the file, for messages
   * @param in at the first block
   * @param offset offset of the first block
   */
  BlockReader(String file, InputStream in, long offset) {
    this.file = file;
    this.in = in;
    this.next = offset;
  }

  /**
   * Reads the next block.
   *
   * @return its kind
   * @throws BackupException if the block is damaged or missing
   */
  BlockKind next() throws IOException {
    records = CodedInputStream.newInstance(new byte[0]); // frees the last block before the next one
    offset = next;
    Block fields = Block.decode(read(Block.FIELDS_BYTES));
    if (fields.size() < 0 || fields.size() > Math.min(RATIO_MAX * fields.packedSize(), SIZE_MAX)) {
      throw damaged();
    }
    byte[] packed = read(fields.packedSize());
    if (!fields.equals(
        Block.of(number, fields.kind(), fields.size(), List.of(ByteBuffer.wrap(packed))))) {
      throw damaged();
    }
    BlockKind kind =
        Arrays.stream(BlockKind.values())
            .filter(known -> known.code() == fields.kind())
            .findFirst()
            .orElseThrow(this::damaged);
    number++;
    records = CodedInputStream.newInstance(unpack(packed, fields.size()));
    return kind;
  }

  /** Reads the first block, which must be the header. */
  <T extends MessageLite> T header(Parser<T> parser) throws IOException {
    if (next() != BlockKind.HEADER) {
      throw damaged();
    }
    return record(parser);
  }

  /** Reads the next record of the last block. */
  <T extends MessageLite> T record(Parser<T> parser) throws IOException {
    try {
      return records.readMessage(parser, ExtensionRegistryLite.getEmptyRegistry());
    } catch (InvalidProtocolBufferException e) {
      throw damaged(e);
    }
  }

  /** Passes on all records of the last block. */
  <T extends MessageLite> void forEach(Parser<T> parser, Receiver<T> receiver) throws IOException {
    while (!records.isAtEnd()) {
      receiver.add(record(parser));
    }
  }

  private byte[] read(int size) throws IOException {
    // Grows with what there is, so that a damaged size does not take the memory of a large one.
    byte[] bytes = in.readNBytes(size);
    next += bytes.length;
    if (bytes.length < size) {
      throw new BackupException(
          file
              + " ends at byte "
              + next
              + ", within a block: it is incomplete or damaged"
              + ADVICE);
    }
    return bytes;
  }

  private byte[] unpack(byte[] packed, int size) throws BackupException {
    // One more byte shows whether the block is larger than it says.
    byte[] records = new byte[size + 1];
    inflater.reset();
    inflater.setInput(packed);
    try {
      int unpacked = inflater.inflate(records);
      if (unpacked != size || !inflater.finished()) {
        throw damaged();
      }
    } catch (DataFormatException e) {
      throw damaged(e);
    }
    return Arrays.copyOf(records, size);
  }

  /** Checks that the file ends here. */
  void requireEnd() throws IOException {
    if (in.read() >= 0) {
      throw new BackupException(file + " has more bytes after its end" + ADVICE);
    }
  }

  /** Returns the refusal of the last block. */
  BackupException damaged() {
    return new BackupException(damage());
  }

  /** Returns the refusal of the last block, whose contents cannot be decoded. */
  private BackupException damaged(Exception cause) {
    return new BackupException(damage(), cause);
  }

  private String damage() {
    return file + " is damaged at byte " + offset + ADVICE;
  }

  /** Frees the decompressor. Does not close the stream. */
  @Override
  public void close() {
    inflater.end();
  }
}
