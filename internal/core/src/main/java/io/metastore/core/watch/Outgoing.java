package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Waiting response. It is turned into a message when it is sent. */
sealed interface Outgoing
    permits Outgoing.Control,
        Outgoing.Progress,
        Outgoing.End,
        Outgoing.Fragment,
        Outgoing.Events,
        LargeRevision {
  /** Returns true if the events may be larger than a number of bytes. */
  default boolean exceeds(long bytes) {
    return false;
  }

  /** Returns the size that counts towards the limits for waiting responses, in bytes. */
  default int charge() {
    return 0;
  }

  /** Returns the number of events. */
  default int eventCount() {
    return 0;
  }

  /**
   * Sends the response.
   *
   * @param hub has the headers, the limits and the state of the store
   */
  void send(WatchHub hub, Consumer<WatchResponse> to);

  /**
   * Response to a request. It is never dropped.
   *
   * @param response the message without its header
   */
  record Control(long revision, WatchResponse response) implements Outgoing {
    @Override
    public void send(WatchHub hub, Consumer<WatchResponse> to) {
      to.accept(response.toBuilder().setHeader(hub.headers().apply(revision)).build());
    }
  }

  /**
   * Notice that everything up to a revision was sent. It becomes false if an earlier response is
   * dropped.
   */
  record Progress(long revision, long watchId) implements Outgoing {
    @Override
    public void send(WatchHub hub, Consumer<WatchResponse> to) {
      to.accept(
          WatchResponse.newBuilder()
              .setHeader(hub.headers().apply(revision))
              .setWatchId(watchId)
              .build());
    }
  }

  /** End of a stream, as for a handover. It is dropped with the notices of progress before it. */
  record End(BufferedStream stream, ErrorCode reason) implements Outgoing {
    @Override
    public void send(WatchHub hub, Consumer<WatchResponse> to) {
      stream.end(reason);
    }
  }

  /** Part of a {@link LargeRevision}. */
  record Fragment(long watchId, long revision, List<Event> events, boolean last)
      implements Outgoing {
    @Override
    public int eventCount() {
      return events.size();
    }

    @Override
    public void send(WatchHub hub, Consumer<WatchResponse> to) {
      to.accept(
          WatchResponse.newBuilder()
              .setHeader(hub.headers().apply(revision))
              .setWatchId(watchId)
              .addAllEvents(events)
              .setFragment(!last)
              .build());
    }
  }

  /**
   * Events of complete revisions.
   *
   * @param from the revision to which the watcher goes back if this response is dropped
   * @param revision the revision up to which the watcher has all events afterwards. It is the one
   *     in the header, because some clients resume behind the header's revision
   */
  record Events(Watcher watch, long from, long revision, List<Event> events, int charge)
      implements Outgoing {
    @Override
    public boolean exceeds(long bytes) {
      long size = 0;
      for (Event event : events) {
        size += Matching.heapBytes(event);
      }
      return size > bytes;
    }

    @Override
    public int eventCount() {
      return events.size();
    }

    @Override
    public void send(WatchHub hub, Consumer<WatchResponse> to) {
      int bytesMax = hub.options().responseBytesMax();
      WatchResponse whole =
          WatchResponse.newBuilder()
              .setHeader(hub.headers().apply(revision))
              .setWatchId(watch.id())
              .addAllEvents(readable(hub.state().compactedRevision()))
              .build();
      if (watch.fragments() && events.size() > 1 && whole.getSerializedSize() >= bytesMax) {
        fragments(whole, bytesMax, to);
      } else {
        to.accept(whole);
      }
    }

    /**
     * Returns the events without the replaced records that are compacted by now. etcd reads these
     * records when it sends the events, at the revisions before them.
     */
    private List<Event> readable(long compactedRevision) {
      if (events.getFirst().getKv().getModRevision() > compactedRevision) {
        return events;
      }
      return events.stream()
          .map(
              event ->
                  event.hasPrevKv() && event.getKv().getModRevision() <= compactedRevision
                      ? event.toBuilder().clearPrevKv().build()
                      : event)
          .toList();
    }

    /**
     * Sends the events in fragments. Each has as many events as fit below the limit, and at least
     * one.
     */
    private static void fragments(WatchResponse whole, int bytesMax, Consumer<WatchResponse> to) {
      WatchResponse empty = whole.toBuilder().clearEvents().setFragment(true).build();
      int overhead = empty.getSerializedSize();
      List<Event> part = new ArrayList<>();
      int bytes = overhead;
      for (Event event : whole.getEventsList()) {
        int more = WatchResponse.newBuilder().addEvents(event).build().getSerializedSize();
        if (!part.isEmpty() && bytes + more >= bytesMax) {
          to.accept(empty.toBuilder().addAllEvents(part).build());
          part.clear();
          bytes = overhead;
        }
        part.add(event);
        bytes += more;
      }
      to.accept(empty.toBuilder().setFragment(false).addAllEvents(part).build());
    }
  }
}
