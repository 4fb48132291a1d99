package io.metastore.app.watching;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.metastore.app.grpc.stub.WatchGrpc.WatchStub;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchCreateRequest.FilterType;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.support.model.Command.Watch;
import io.metastore.support.model.KeyChange;
import io.metastore.support.watch.RecordedWatch;
import io.metastore.support.watch.RecordedWatch.Part;
import io.metastore.support.watch.RecordedWatch.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watch that opens a new stream whenever the last one breaks, after the last revision that it has
 * received completely. It records every response, and requests progress when it is idle.
 *
 * <p>{@link #run} needs a thread of its own. Any thread may call the other methods.
 */
final class ReconnectingWatch implements Runnable {
  private static final long QUIET_MILLIS = 20;

  private final WatchStub stub;
  private final Watch asked;
  private final boolean fragments;
  // Written by the running thread, read after it has ended.
  private final List<Part> parts = new ArrayList<>();
  private volatile long complete;
  private volatile long end = Long.MAX_VALUE;
  private volatile boolean breaking;
  private volatile boolean created;

  ReconnectingWatch(WatchStub stub, Watch asked, boolean fragments) {
    this.stub = stub;
    this.asked = asked;
    this.fragments = fragments;
    this.complete = asked.from() - 1;
  }

  /** Returns true if the server has had this watch. */
  boolean wasCreated() {
    return created;
  }

  /** Breaks the current stream. */
  void breakStream() {
    breaking = true;
  }

  /** Lets the run end when all events up to a revision have arrived. */
  void endAt(long revision) {
    end = revision;
  }

  /** Returns the recorded responses after the end of the run. */
  RecordedWatch recorded() {
    return new RecordedWatch(asked, parts);
  }

  @Override
  public void run() {
    try {
      while (complete < end) {
        parts.add(stream(complete + 1));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Watches on one stream until it breaks or all events have arrived. */
  private Part stream(long from) throws InterruptedException {
    Stream stream = new Stream();
    var _ = stub.watch(stream);
    List<Response> responses = new ArrayList<>();
    try {
      stream.send(WatchRequest.newBuilder().setCreateRequest(request(from)).build());
      while (complete < end && !breaking) {
        WatchResponse message = stream.responses.poll(QUIET_MILLIS, TimeUnit.MILLISECONDS);
        if (message == null) {
          stream.send(
              WatchRequest.newBuilder()
                  .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                  .build());
        } else if (message.equals(Stream.BROKEN)) {
          break;
        } else if (message.getCanceled()) {
          throw new AssertionError("canceled: " + message);
        } else if (message.getCreated()) {
          created = true;
        } else {
          add(message, responses);
        }
      }
    } finally {
      breaking = false;
      stream.cancel();
    }
    return new Part(from, responses);
  }

  private void add(WatchResponse message, List<Response> responses) {
    List<KeyChange> events = message.getEventsList().stream().map(Wire::event).toList();
    Response response =
        new Response(message.getHeader().getRevision(), events, message.getFragment());
    responses.add(response);
    long newest = response.isBookmark() ? response.revision() : events.getLast().revision();
    complete = Math.max(complete, response.fragment() ? newest - 1 : newest);
  }

  private WatchCreateRequest request(long from) {
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setKey(Wire.bytes(asked.keys().key()))
            .setRangeEnd(Wire.bytes(asked.keys().end()))
            .setStartRevision(from)
            .setPrevKv(asked.prevKv())
            .setFragment(fragments);
    if (!asked.puts()) {
      request.addFilters(FilterType.NOPUT);
    }
    if (!asked.deletes()) {
      request.addFilters(FilterType.NODELETE);
    }
    return request.build();
  }

  /** Receiver of the responses on one stream. */
  private static final class Stream implements ClientResponseObserver<WatchRequest, WatchResponse> {
    /** Id that no server assigns to a watch. */
    static final WatchResponse BROKEN = WatchResponse.newBuilder().setWatchId(-2).build();

    final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
    private @Nullable ClientCallStreamObserver<WatchRequest> requests;

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> call) {
      requests = call;
    }

    void send(WatchRequest request) {
      if (requests != null) {
        requests.onNext(request);
      }
    }

    void cancel() {
      if (requests != null) {
        requests.cancel("not needed any more", null);
      }
    }

    @Override
    public void onNext(WatchResponse response) {
      responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {
      responses.add(BROKEN);
    }

    @Override
    public void onCompleted() {
      responses.add(BROKEN);
    }
  }
}
