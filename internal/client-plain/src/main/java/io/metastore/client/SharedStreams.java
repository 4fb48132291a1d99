package io.metastore.client;

import io.metastore.core.message.WatchCreateRequest;
import io.metastore.protocol.typed.WatchSink;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Choice of the stream for a watch. A stream keeps the token with which it was opened, and a server
 * checks that token for each new watch. So each token has a stream. Belongs to the event loop.
 */
final class SharedStreams {
  /** Above this number, the watches of the smallest stream move to the newest token. */
  static final int STREAMS_MAX = 8;

  /** A server ends the whole stream if one request is too large. */
  private static final int SHARED_REQUEST_BYTES_MAX = 64 << 10;

  private final ClusterConnection connection;
  private final List<SharedStream> streams = new ArrayList<>();
  private final AtomicLong backlogBytes = new AtomicLong();

  SharedStreams(ClusterConnection connection) {
    this.connection = connection;
  }

  /** Returns a backlog within the limit of this client. Any thread may call this method. */
  WatchBacklog backlogOf(WatchSink reader) {
    return new WatchBacklog(reader, backlogBytes);
  }

  /** Returns a stream to the current endpoint. The caller must subscribe to it at once. */
  SharedStream pick(String token, WatchCreateRequest request) {
    EndpointChannel endpoint = connection.failover().pick();
    // A watch cannot pause between two fragments, so it needs the flow control of its own stream.
    if (request.getFragment() || request.getSerializedSize() > SHARED_REQUEST_BYTES_MAX) {
      return SharedStream.open(connection, endpoint, token);
    }
    streams.removeIf(SharedStream::isClosed);
    for (SharedStream stream : streams) {
      if (stream.endpoint().equals(endpoint) && stream.token().equals(token)) {
        return stream;
      }
    }
    if (streams.size() >= STREAMS_MAX) {
      SharedStream smallest = Collections.min(streams, Comparator.comparingInt(SharedStream::size));
      streams.remove(smallest);
      connection.execute(smallest::evictAll);
    }
    streams.add(SharedStream.open(connection, endpoint, token));
    return streams.getLast();
  }
}
