package io.metastore.bench.load;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.metastore.bench.client.Connection;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Summary of a {@link RangeResponse}. It copies no values to the heap.
 *
 * <p>The connection's event loop writes it. Another thread may read it after {@link #await}.
 */
final class RangeAnswer implements Connection.LargeReply {
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile long heardNanos = System.nanoTime();
  private @Nullable String error;

  private long bytes;
  private long revision;
  private long count;
  private boolean more;
  private long records;
  private long valueBytes;
  private long modRevisionMax;
  private byte[] firstKey = new byte[0];
  private byte[] lastKey = new byte[0];
  private boolean ascending = true;

  @Override
  public void onProgress() {
    heardNanos = System.nanoTime();
  }

  @Override
  public void read(InputStream answer) {
    CodedInputStream in = CodedInputStream.newInstance(answer);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        field(tag, in);
      }
      bytes = in.getTotalBytesRead();
    } catch (IOException e) {
      error = Workload.MALFORMED;
    }
  }

  @Override
  public void onMessage(byte[] nothing) {
    ended.countDown();
  }

  @Override
  public void onError(String text) {
    error = text;
    ended.countDown();
  }

  private void field(int tag, CodedInputStream in) throws IOException {
    switch (WireFormat.getTagFieldNumber(tag)) {
      case RangeResponse.HEADER_FIELD_NUMBER ->
          revision = ResponseHeader.parseFrom(in.readBytes()).getRevision();
      case RangeResponse.KVS_FIELD_NUMBER -> {
        int outer = in.pushLimit(in.readRawVarint32());
        record(in);
        if (in.getBytesUntilLimit() > 0) {
          throw new EOFException();
        }
        in.popLimit(outer);
      }
      case RangeResponse.MORE_FIELD_NUMBER -> more = in.readBool();
      case RangeResponse.COUNT_FIELD_NUMBER -> count = in.readInt64();
      default -> in.skipField(tag);
    }
  }

  private void record(CodedInputStream in) throws IOException {
    byte[] before = lastKey;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      switch (WireFormat.getTagFieldNumber(tag)) {
        case KeyValue.KEY_FIELD_NUMBER -> lastKey = in.readByteArray();
        case KeyValue.MOD_REVISION_FIELD_NUMBER ->
            modRevisionMax = Math.max(modRevisionMax, in.readInt64());
        case KeyValue.VALUE_FIELD_NUMBER -> {
          int size = in.readRawVarint32();
          in.skipRawBytes(size);
          valueBytes += size;
        }
        default -> in.skipField(tag);
      }
    }
    ascending &= Arrays.compareUnsigned(before, lastKey) < 0;
    if (records++ == 0) {
      firstKey = lastKey;
    }
  }

  /**
   * Waits for the end of the answer.
   *
   * @throws IOException if the request failed, the answer is malformed, or the server is silent for
   *     too long
   */
  void await(Duration silenceMax) throws IOException, InterruptedException {
    while (!ended.await(
        heardNanos + silenceMax.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      if (System.nanoTime() - heardNanos >= silenceMax.toNanos()) {
        throw new IOException("no answer within " + silenceMax.toMillis() + " ms");
      }
    }
    if (error != null) {
      throw new IOException(error);
    }
  }

  /** Returns the size of the encoded answer. */
  long bytes() {
    return bytes;
  }

  /** Returns the revision in the header. */
  long revision() {
    return revision;
  }

  long count() {
    return count;
  }

  boolean more() {
    return more;
  }

  /** Returns the number of records in the answer. */
  long records() {
    return records;
  }

  /** Returns the size of all values together. */
  long valueBytes() {
    return valueBytes;
  }

  long modRevisionMax() {
    return modRevisionMax;
  }

  /** Returns true if the keys ascend, and the first and the last key are the given ones. */
  boolean ascends(byte[] first, byte[] last) {
    return ascending && Arrays.equals(firstKey, first) && Arrays.equals(lastKey, last);
  }
}
