package io.metastore.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.typed.WatchSink;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the responses for a busy reader, so that a compaction cannot take them. On a shared stream,
 * the backlog replaces the window of flow control. Responses wait as bytes, which need far less
 * memory than their objects. Belongs to the event loop.
 */
final class WatchBacklog {
  /** Limit for one watch. */
  static final int BYTES_MAX = 4 << 20;

  /** Limit for all watches of a client. */
  private static final int TOTAL_BYTES_MAX = 32 << 20;

  private final WatchSink reader;
  private final AtomicLong totalBytes;
  private final Queue<ByteString> waiting = new ArrayDeque<>(0);
  private long bytes;

  WatchBacklog(WatchSink reader, AtomicLong totalBytes) {
    this.reader = reader;
    this.totalBytes = totalBytes;
  }

  /** Returns true if the reader takes the next response at once. */
  boolean isReady() {
    return waiting.isEmpty() && reader.isReady();
  }

  /** Returns true if the reader or the backlog can take a response. */
  boolean hasRoom(WatchResponse response) {
    return isReady()
        || response.getSerializedSize()
            <= Math.min(BYTES_MAX - bytes, TOTAL_BYTES_MAX - totalBytes.get());
  }

  /** Takes a response, whether or not there is room. */
  void send(WatchResponse response) {
    if (waiting.isEmpty() && (response.getEventsCount() == 0 || reader.isReady())) {
      reader.send(response);
    } else {
      waiting.add(response.toByteString());
      charge(response.getSerializedSize());
    }
  }

  /** Passes responses on while the reader has room. */
  void drain() {
    while (!waiting.isEmpty() && reader.isReady()) {
      passFirst();
    }
  }

  /** Passes all responses on, because the watch ends. */
  void flush() {
    while (!waiting.isEmpty()) {
      passFirst();
    }
  }

  private void passFirst() {
    ByteString first = waiting.remove();
    charge(-first.size());
    try {
      reader.send(WatchResponse.parseFrom(first));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a response of the backlog cannot be read", e);
    }
  }

  private void charge(int change) {
    bytes += change;
    totalBytes.addAndGet(change);
  }
}
