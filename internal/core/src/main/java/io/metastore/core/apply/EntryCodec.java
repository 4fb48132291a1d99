package io.metastore.core.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.metastore.core.message.Entry;
import io.metastore.core.message.Proposal;
import io.metastore.core.txn.NestingLimit;
import io.metastore.core.value.ProposalPacking;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Codec for log entries: an {@link Entry} message whose first two fields can be read without
 * parsing the rest.
 */
public final class EntryCodec {
  private static final byte ORIGIN_TAG =
      (byte) (Entry.ORIGIN_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64);
  private static final byte BATCH_TAG =
      (byte) (Entry.BATCH_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_FIXED64);
  private static final byte TIME_TAG =
      (byte) (Entry.TIME_MICROS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT);
  private static final int VARINT_BYTES_MAX = 10;
  static final int HEADER_BYTES = 2 * (1 + Long.BYTES);

  /**
   * Identity of an entry.
   *
   * @param origin random number of the member's run that made the entry, never 0
   * @param batch number of the entry among those of this run, never 0
   */
  public record Header(long origin, long batch) {
    public Header {
      if (origin == 0 || batch == 0) {
        throw new IllegalArgumentException(
            "origin and batch must not be 0: " + origin + ", " + batch);
      }
    }
  }

  private EntryCodec() {}

  /** Encodes a batch of proposals. */
  public static byte[] encode(Header header, List<Proposal> proposals) {
    return Entry.newBuilder()
        .setOrigin(header.origin())
        .setBatch(header.batch())
        .addAllProposals(proposals)
        .build()
        .toByteArray();
  }

  /**
   * Reads the identity of an entry. The cost does not depend on the entry's size.
   *
   * @throws IllegalStateException if the bytes are not an entry of MetaStore
   */
  public static Header header(ByteBuffer entry) {
    ByteBuffer in = entry.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (in.remaining() >= HEADER_BYTES && in.get() == ORIGIN_TAG) {
      long origin = in.getLong();
      boolean batchFollows = in.get() == BATCH_TAG;
      long batch = in.getLong();
      if (batchFollows && origin != 0 && batch != 0) {
        return new Header(origin, batch);
      }
    }
    throw new IllegalStateException(
        "a log entry of " + entry.remaining() + " bytes does not have the header of an entry");
  }

  /** Returns the field with a time, which belongs at {@link #HEADER_BYTES} in an entry. */
  static byte[] timeField(long timeMicros) {
    return Entry.newBuilder().setTimeMicros(timeMicros).build().toByteArray();
  }

  /** Reads the time of an entry, without parsing its proposals; 0 if it has none. */
  static long timeMicros(ByteBuffer entry) {
    int at = entry.position() + HEADER_BYTES;
    if (at >= entry.limit() || entry.get(at) != TIME_TAG) {
      return 0;
    }
    byte[] varint = new byte[Math.min(VARINT_BYTES_MAX, entry.limit() - at - 1)];
    entry.get(at + 1, varint);
    try {
      return CodedInputStream.newInstance(varint).readInt64();
    } catch (IOException e) {
      throw new IllegalStateException("the time of a log entry is damaged", e);
    }
  }

  /**
   * Reads all proposals of an entry.
   *
   * @throws IllegalStateException if the bytes are not an entry of MetaStore
   */
  public static List<Proposal> proposals(ByteBuffer entry) {
    byte[] bytes = new byte[entry.remaining()];
    entry.slice().get(bytes);
    try {
      CodedInputStream in = CodedInputStream.newInstance(bytes);
      in.enableAliasing(true);
      // The member that accepted a request has parsed it with a narrower limit.
      in.setRecursionLimit(NestingLimit.ENTRY_MESSAGES_MAX);
      List<Proposal> proposals = new ArrayList<>(Entry.parseFrom(in).getProposalsList());
      proposals.replaceAll(ProposalPacking::sanitize);
      return proposals;
    } catch (IOException e) {
      throw new IllegalStateException("a log entry of " + bytes.length + " bytes is damaged", e);
    }
  }
}
