package io.metastore.backup.file;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.metastore.backup.BackupSink;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.OriginRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.Deflater;

/**
 * Writer of the blocks of a backup file. It collects records of one kind until they fill a block.
 * Belongs to one thread.
 */
final class BlockWriter implements BackupSink, AutoCloseable {
  /** Size of the records at which a block ends. A single record may be larger. */
  static final int BLOCK_BYTES = 256 << 10;

  /** Packed size in percent from which a search for repetitions is a waste of time. */
  private static final int SEARCHED_PERCENT_MAX = 60;

  /** Blocks without a search after one that was a waste. */
  private static final int UNSEARCHED_BLOCKS = 15;

  private final OutputStream out;
  // The fastest level, because a backup must not take the processor from a running member.
  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);
  private final ByteArrayOutputStream records = new ByteArrayOutputStream(2 * BLOCK_BYTES);
  private CodedOutputStream encoder = CodedOutputStream.newInstance(records);
  private BlockKind kind = BlockKind.HEADER;
  private byte[] packed = new byte[BLOCK_BYTES];
  private long number;
  // Blocks to come that are packed without a search for repetitions. Random values have none, and
  // the search makes their blocks a tenth smaller in three times the time.
  private int unsearched;

  BlockWriter(OutputStream out) {
    this.out = out;
  }

  @Override
  public void lease(BackupLease lease) throws IOException {
    add(BlockKind.LEASES, lease);
  }

  @Override
  public void version(BackupVersion version) throws IOException {
    add(BlockKind.VERSIONS, version);
  }

  @Override
  public void origin(OriginRecord origin) throws IOException {
    add(BlockKind.ORIGINS, origin);
  }

  /** Adds a record. No record of an earlier kind may follow it. */
  void add(BlockKind recordKind, MessageLite record) throws IOException {
    if (recordKind != kind) {
      endBlock();
      kind = recordKind;
    }
    encoder.writeMessageNoTag(record);
    if (encoder.getTotalBytesWritten() >= BLOCK_BYTES) {
      endBlock();
    }
  }

  /** Writes the last blocks. */
  void finish() throws IOException {
    endBlock();
    kind = BlockKind.END;
    write();
  }

  private void endBlock() throws IOException {
    if (encoder.getTotalBytesWritten() > 0) {
      encoder.flush();
      write();
      encoder = CodedOutputStream.newInstance(records);
    }
  }

  private void write() throws IOException {
    int packedSize = pack();
    out.write(Block.of(number++, kind.code(), records.size(), packed, packedSize).encoded());
    out.write(packed, 0, packedSize);
    records.reset();
  }

  /** Deflates the records. Returns the size. */
  private int pack() {
    boolean searched = unsearched == 0;
    deflater.reset();
    deflater.setStrategy(searched ? Deflater.DEFAULT_STRATEGY : Deflater.HUFFMAN_ONLY);
    deflater.setInput(records.toByteArray());
    deflater.finish();
    int size = 0;
    while (!deflater.finished()) {
      // It may return early though there is room, after a change of the strategy.
      if (size == packed.length) {
        packed = Arrays.copyOf(packed, 2 * packed.length);
      }
      size += deflater.deflate(packed, size, packed.length - size);
    }
    if (!searched) {
      unsearched--;
    } else if (100L * size > (long) SEARCHED_PERCENT_MAX * records.size()) {
      unsearched = UNSEARCHED_BLOCKS;
    }
    return size;
  }

  /** Frees the compressor. Does not close the stream. */
  @Override
  public void close() {
    deflater.end();
  }
}
