package io.metastore.core.lock;

import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaderResponse;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Stream of the leaders of an election. It has every proclamation of a leader that it has reported,
 * but may leave out a leader that was elected and resigned while another one was being read (etcd
 * {@code client/v3/concurrency/election.go}, observe).
 *
 * <pre>
 *   read the leader ──▶ there is one ──▶ report it ──▶ watch its key ──▶ report each put
 *        ▲                    │ none                          │ deleted
 *        │                    ▼                               │
 *        └── watch all keys until one is put ─────────────────┘
 * </pre>
 *
 * <p>{@link #next} is called by one thread at a time, after the last future is complete. {@link
 * #close} may be called at any time.
 */
public final class Observation {
  private final LockQueue queue;
  // Proclamations that arrived together. Used by the reader only.
  private final Deque<LeaderResponse> waiting = new ArrayDeque<>();
  // Watches the leader's key; null if the leader must be read first. Written by the reader.
  private volatile @Nullable KeyEvents events;
  private volatile boolean closed; // never reset

  Observation(LockQueue queue) {
    this.queue = queue;
  }

  /** Returns the next leader, or the next value of the present one. */
  public CompletableFuture<LeaderResponse> next() {
    LeaderResponse proclaimed = waiting.poll();
    if (proclaimed != null) {
      return CompletableFuture.completedFuture(proclaimed);
    }
    KeyEvents watched = events;
    return watched == null
        ? queue.store().range(queue.oldest(), queue.timeout()).thenCompose(this::begin)
        : watched.next().thenCompose(this::follow);
  }

  /** Ends the observation, and the wait for the next leader. Closing twice is harmless. */
  public void close() {
    closed = true;
    endWatch();
  }

  private CompletableFuture<LeaderResponse> begin(RangeResponse found) {
    return found.getKvsCount() > 0
        ? report(found.getHeader(), found.getKvs(0))
        : awaitCandidate(found.getHeader().getRevision());
  }

  private CompletableFuture<LeaderResponse> awaitCandidate(long seen) {
    RangeRequest contenders = queue.oldest();
    return watch(
            WatchCreateRequest.newBuilder()
                .setKey(contenders.getKey())
                .setRangeEnd(contenders.getRangeEnd())
                .setStartRevision(seen + 1)
                .addFilters(WatchCreateRequest.FilterType.NODELETE))
        .next()
        .thenCompose(
            response -> {
              endWatch();
              if (response.getEventsCount() == 0) {
                return next();
              }
              KeyValue first = response.getEvents(0).getKv();
              // The response may contain later events too, which the watch of the key repeats.
              return report(
                  response.getHeader().toBuilder().setRevision(first.getModRevision()).build(),
                  first);
            });
  }

  private CompletableFuture<LeaderResponse> report(ResponseHeader header, KeyValue leader) {
    var _ =
        watch(
            WatchCreateRequest.newBuilder()
                .setKey(leader.getKey())
                .setStartRevision(header.getRevision() + 1));
    return CompletableFuture.completedFuture(response(header, leader));
  }

  private CompletableFuture<LeaderResponse> follow(WatchResponse response) {
    // Without events, the history that the watch needs was compacted.
    boolean gone = response.getEventsCount() == 0;
    for (Event event : response.getEventsList()) {
      gone |= event.getType() == Event.EventType.DELETE;
      if (gone) {
        break;
      }
      waiting.add(response(response.getHeader(), event.getKv()));
    }
    if (gone) {
      endWatch();
    }
    return next();
  }

  private static LeaderResponse response(ResponseHeader header, KeyValue leader) {
    return LeaderResponse.newBuilder().setHeader(header).setKv(leader).build();
  }

  private KeyEvents watch(WatchCreateRequest.Builder request) {
    KeyEvents opened = KeyEvents.open(queue.store(), request.build());
    events = opened;
    if (closed) {
      opened.close();
    }
    return opened;
  }

  private void endWatch() {
    KeyEvents watched = events;
    events = null;
    if (watched != null) {
      watched.close();
    }
  }
}
