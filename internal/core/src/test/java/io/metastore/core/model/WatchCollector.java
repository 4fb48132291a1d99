package io.metastore.core.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchHub;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.support.model.Answer;
import io.metastore.support.model.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Watch on a stream of its own. It uses requests for progress to find out that all events have
 * arrived.
 */
final class WatchCollector implements WatchReceiver, AutoCloseable {
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Time between two requests for progress. A request that comes too early is not answered. */
  private static final long ASK_AGAIN_MILLIS = 1;

  private static final long OF_ALL = -1;

  private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
  private final WatchStream stream;

  WatchCollector(WatchHub hub, WatchCreateRequest request) {
    stream = hub.stream(this);
    stream.request(WatchRequest.newBuilder().setCreateRequest(request).build());
    WatchResponse created = next(DEADLINE_NANOS);
    assertTrue(created.getCreated() && !created.getCanceled(), created::toString);
  }

  /** Returns all events since the last call, up to a revision. */
  Answer upTo(long revision) {
    List<KeyChange> told = new ArrayList<>();
    long start = System.nanoTime();
    stream.request(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
    while (System.nanoTime() - start < DEADLINE_NANOS) {
      WatchResponse response = next(TimeUnit.MILLISECONDS.toNanos(ASK_AGAIN_MILLIS));
      if (response.getCanceled()) {
        return new Answer.EventsCompacted(response.getCompactRevision());
      }
      response.getEventsList().forEach(event -> told.add(Answers.event(event)));
      if (response.getWatchId() == OF_ALL && response.getHeader().getRevision() >= revision) {
        return new Answer.Events(told);
      }
      if (response.equals(WatchResponse.getDefaultInstance())) {
        stream.request(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
      }
    }
    throw new AssertionError("no notice of progress arrived; events so far: " + told);
  }

  /** Returns the next response, or an empty one if none arrived in time. */
  private WatchResponse next(long nanos) {
    try {
      WatchResponse response = responses.poll(nanos, TimeUnit.NANOSECONDS);
      return response == null ? WatchResponse.getDefaultInstance() : response;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(WatchResponse response) {
    responses.add(response);
  }

  @Override
  public void readyForRequest() {}

  @Override
  public void end(ErrorCode reason) {}

  @Override
  public void close() {
    stream.close();
  }
}
