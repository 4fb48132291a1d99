package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchCancelRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Client of one stream, which can stop taking responses for a while. */
final class Client implements WatchReceiver {
  volatile boolean joinsFragments = true;
  private static final long DEADLINE_SECONDS = 60;

  private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
  private final AtomicInteger asked = new AtomicInteger();
  private final WatchStream stream;
  // Number of responses that the client takes before it is no longer ready.
  private volatile int credit = Integer.MAX_VALUE;
  private volatile Optional<ErrorCode> end = Optional.empty();

  // Written when the stream ends.
  volatile long resumableAt;

  Client(WatchHub hub) {
    stream = hub.stream(this);
  }

  @Override
  public boolean joinsFragments() {
    return joinsFragments;
  }

  @Override
  public boolean isReady() {
    return credit > 0;
  }

  @Override
  public void send(WatchResponse response) {
    if (credit != Integer.MAX_VALUE) {
      credit = Math.max(0, credit - 1);
    }
    responses.add(response);
  }

  @Override
  public void readyForRequest() {
    asked.incrementAndGet();
  }

  @Override
  public void end(ErrorCode reason) {
    end = Optional.of(reason);
  }

  @Override
  public void resumableAt(long watchId, long revision) {
    resumableAt = revision;
  }

  /** Takes no further responses. */
  void stop() {
    credit = 0;
  }

  /** Takes all further responses. */
  void go() {
    credit = Integer.MAX_VALUE;
    stream.ready();
  }

  /** Takes a limited number of further responses. */
  void take(int count) {
    credit = count;
    stream.ready();
  }

  WatchStream stream() {
    return stream;
  }

  int askedForMore() {
    return asked.get();
  }

  Optional<ErrorCode> ended() {
    return end;
  }

  static WatchCreateRequest.Builder key(String key) {
    return WatchCreateRequest.newBuilder().setKey(WatchedStore.bytes(key));
  }

  static WatchCreateRequest.Builder range(String from, String to) {
    return key(from).setRangeEnd(WatchedStore.bytes(to));
  }

  void request(WatchCreateRequest.Builder request) {
    stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Creates a watch and waits for the confirmation. */
  WatchResponse create(WatchCreateRequest.Builder request) {
    request(request);
    WatchResponse created = next();
    assertTrue(created.getCreated(), () -> "not created: " + created);
    return created;
  }

  void cancel(long id) {
    stream.request(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  void askForProgress() {
    stream.request(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** Waits for the next response. */
  WatchResponse next() {
    try {
      WatchResponse response = responses.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
      return response == null ? fail("no response came") : response;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return fail(e);
    }
  }

  /** Waits for the next events, which may arrive in several responses. */
  List<Event> events(int count) {
    List<Event> events = new ArrayList<>();
    while (events.size() < count) {
      events.addAll(next().getEventsList());
    }
    return events;
  }

  /** Returns the number of responses that were not read yet. */
  int unread() {
    return responses.size();
  }

  /** Returns all responses that were not read yet. */
  List<WatchResponse> drain() {
    List<WatchResponse> all = new ArrayList<>();
    responses.drainTo(all);
    return all;
  }
}
