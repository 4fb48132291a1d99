package io.metastore.backup.file;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.metastore.backup.BackupSink;
import io.metastore.core.message.BackupLease;
import io.metastore.core.message.BackupVersion;
import io.metastore.core.message.OriginRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writer of the blocks of a backup file. It collects records of one kind until they fill a block.
 * Belongs to one thread.
 */
final class BlockWriter implements BackupSink, AutoCloseable {
  /** Size of the records at which a block ends. A single record may be larger. */
  static final int BLOCK_BYTES = 256 << 10;

  private final OutputStream out;
  private final Packer packer = new Packer();
  private CodedOutputStream encoder = CodedOutputStream.newInstance(packer);
  private BlockKind kind = BlockKind.HEADER;
  private long number;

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
      write();
    }
  }

  private void write() throws IOException {
    encoder.flush();
    List<ByteBuffer> packed = packer.endBlock();
    out.write(Block.of(number++, kind.code(), encoder.getTotalBytesWritten(), packed).encoded());
    for (ByteBuffer piece : packed) {
      out.write(piece.array(), piece.arrayOffset(), piece.limit());
    }
    encoder = CodedOutputStream.newInstance(packer);
  }

  /** Frees the compressor. Does not close the stream. */
  @Override
  public void close() {
    packer.close();
  }
}
