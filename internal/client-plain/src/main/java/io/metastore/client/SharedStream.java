package io.metastore.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.core.message.WatchCancelRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC stream that carries many watches (ADR 17). It ends when the last watch has left. It
 * requires a leader: a member that is cut off from its cluster would never send an event. Belongs
 * to the event loop.
 */
final class SharedStream extends ClientCall.Listener<WatchResponse> {
  /** Number of creations that may wait for their answers. */
  private static final int CREATING_MAX = 64;

  /** Servers ignore some requests for progress, so the count of open requests needs a limit. */
  private static final int UNANSWERED_MAX = 16;

  /** Id in the answer to a request for progress, and of a watch that is not created. */
  private static final long NO_ID = -1;

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** A watch, as its stream sees it. */
  interface Subscriber {
    /** Returns true if the watch has room for events. */
    boolean isReady();

    /** Takes a response to the present subscription. */
    void receive(WatchResponse response);

    /**
     * Takes the progress of the whole stream.
     *
     * @param covered false if the server may have computed it before it knew this watch
     */
    void progress(WatchResponse response, boolean covered);

    /** Leaves the stream, which has ended. */
    void closed(Status status);

    /** Leaves the stream for a newer one. */
    void evicted();
  }

  /** One watch on the server. */
  private static final class Subscription {
    private final Subscriber subscriber;
    private final WatchCreateRequest request;
    private long requestedId;
    private long id = NO_ID;
    // Number of requests for progress that were sent before the creation, and are still open.
    private int earlierRequests;

    Subscription(Subscriber subscriber, WatchCreateRequest request) {
      this.subscriber = subscriber;
      this.request = request;
    }
  }

  private final EndpointChannel endpoint;
  private final String token;
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final LoopTimer progressTimer;
  // A watch that pauses has no subscription, but must learn of the stream's end.
  private final Map<Subscriber, @Nullable Subscription> subscribers = new LinkedHashMap<>();
  private final SequencedSet<Subscription> unsent = new LinkedHashSet<>();
  private final Queue<Subscription> creating = new ArrayDeque<>();
  private final Map<Long, Subscription> created = new HashMap<>();
  private long lastId;
  private boolean serverTakesIds;
  private int unanswered;
  private boolean progressDue;
  private boolean reading;
  private boolean closed;

  private SharedStream(ClusterConnection connection, EndpointChannel endpoint, String token) {
    this.endpoint = endpoint;
    this.token = token;
    progressTimer = new LoopTimer(connection);
    // The call does not wait for a connection, so that the watches learn why there is none.
    call = endpoint.channel().newCall(EtcdMethods.WATCH, connection.callOptions());
  }

  static SharedStream open(ClusterConnection connection, EndpointChannel endpoint, String token) {
    SharedStream stream = new SharedStream(connection, endpoint, token);
    stream.call.start(stream, CallHeaders.of(token, true));
    stream.progressTimer.set(WatchPosition.PROGRESS_INTERVAL, stream::sendProgressRequest);
    return stream;
  }

  EndpointChannel endpoint() {
    return endpoint;
  }

  String token() {
    return token;
  }

  int size() {
    return subscribers.size();
  }

  boolean isClosed() {
    return closed;
  }

  /** Creates a watch on the server, in place of the subscriber's former watch. */
  void subscribe(Subscriber subscriber, WatchCreateRequest request) {
    Subscription next = new Subscription(subscriber, request);
    cancel(subscribers.put(subscriber, next));
    if (request.getStartRevision() == 0) {
      // Its caller waits, perhaps while thousands of watches resume.
      unsent.addFirst(next);
    } else {
      unsent.addLast(next);
    }
    sendCreations();
    read();
  }

  /** Cancels a watch on the server. The subscriber gets no response until it subscribes again. */
  void pause(Subscriber subscriber) {
    cancel(subscribers.replace(subscriber, null));
  }

  void leave(Subscriber subscriber) {
    Subscription last = subscribers.remove(subscriber);
    if (subscribers.isEmpty() && !closed) {
      closed = true;
      progressTimer.cancel();
      call.cancel("the last watch has left this stream", null);
    }
    cancel(last);
  }

  void evictAll() {
    List.copyOf(subscribers.keySet()).forEach(Subscriber::evicted);
  }

  private void cancel(@Nullable Subscription former) {
    if (former == null || closed) {
      return;
    }
    unsent.remove(former);
    if (created.remove(former.id, former)) {
      call.sendMessage(
          WatchRequest.newBuilder()
              .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(former.id))
              .build());
    }
  }

  private void sendCreations() {
    // etcd's gRPC proxy chooses the ids itself, and may answer creations in another order.
    int limit = serverTakesIds ? CREATING_MAX : 1;
    while (!closed && !unsent.isEmpty() && creating.size() < limit) {
      Subscription next = unsent.removeFirst();
      next.requestedId = ++lastId;
      next.earlierRequests = unanswered;
      creating.add(next);
      call.sendMessage(
          WatchRequest.newBuilder()
              .setCreateRequest(next.request.toBuilder().setWatchId(next.requestedId))
              .build());
    }
  }

  /** Asks for progress. One request serves all watches that ask at the same time. */
  void requestProgress() {
    if (!progressDue && !closed) {
      progressDue = true;
      progressTimer.set(Duration.ZERO, this::sendProgressRequest);
    }
  }

  /**
   * Repeats itself, because a watch of quiet keys could otherwise not resume after a compaction.
   */
  private void sendProgressRequest() {
    progressDue = false;
    if (reading && !created.isEmpty()) {
      unanswered = Math.min(unanswered + 1, UNANSWERED_MAX);
      call.sendMessage(PROGRESS);
    }
    progressTimer.set(WatchPosition.PROGRESS_INTERVAL, this::sendProgressRequest);
  }

  /** Requests the next response. Only a sole watch may slow down the server by flow control. */
  void read() {
    if (!reading && !closed && (size() > 1 || subscribers.keySet().iterator().next().isReady())) {
      reading = true;
      call.request(1);
    }
  }

  @Override
  public void onMessage(WatchResponse response) {
    if (closed) {
      return;
    }
    if (response.getCreated()) {
      answerCreation(response);
    } else if (response.getWatchId() != NO_ID) {
      Subscription addressed = created.get(response.getWatchId());
      if (addressed != null) {
        addressed.subscriber.receive(response);
      }
    } else if (!response.getCanceled()) {
      reportProgress(response);
    }
    reading = false;
    read();
  }

  /** A refusal has no id, so only the order of the answers shows to which watch each belongs. */
  private void answerCreation(WatchResponse response) {
    Subscription oldest = creating.remove();
    if (!response.getCanceled()) {
      oldest.id = response.getWatchId();
      serverTakesIds = oldest.id == oldest.requestedId;
      created.put(oldest.id, oldest);
    }
    if (oldest.equals(subscribers.get(oldest.subscriber))) {
      oldest.subscriber.receive(response);
    } else {
      cancel(oldest);
    }
    sendCreations();
  }

  private void reportProgress(WatchResponse response) {
    unanswered = Math.max(0, unanswered - 1);
    for (Subscription each : List.copyOf(created.values())) {
      boolean covered = each.earlierRequests == 0;
      each.earlierRequests = Math.max(0, each.earlierRequests - 1);
      each.subscriber.progress(response, covered);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    closed = true;
    progressTimer.cancel();
    List.copyOf(subscribers.keySet()).forEach(subscriber -> subscriber.closed(status));
  }
}
