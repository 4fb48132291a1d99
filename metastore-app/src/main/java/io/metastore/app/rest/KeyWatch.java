package io.metastore.app.rest;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.ServiceCall;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.HttpStream;
import io.metastore.core.message.Event;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.WatchCancelRequest;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.text.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Changes of keys as Server-Sent Events. The id of an event is its revision, and a browser that has
 * lost its connection sends the last id that it has seen:
 *
 * <pre>
 *   id: 41                                    position of the client, no event
 *
 *   data: {"type":"put","key":"a",…}          first change of revision 42
 *
 *   id: 42                                    last change of revision 42
 *   data: {"type":"delete","key":"b",…}
 * </pre>
 *
 * <p>Only the last event of a revision has the id, so a revision that was received in part is
 * repeated. If the revisions after the last id are compacted, the client gets an event that says
 * so, and then all later changes. So does a client whose last id is above the store's revision, as
 * after a restore.
 */
final class KeyWatch implements ServiceCall.QueueingReceiver<WatchResponse> {
  /** Length at which text is sent, so that a large response is not copied as a whole. */
  private static final int PART_CHARS = 64 << 10;

  /** Many proxies end a connection after a minute without data. */
  private static final long SILENCE_SECONDS_MAX = 15;

  private static final String LAST_EVENT_ID = "last-event-id";
  private static final String REASON = " desc = ";

  private final ApiRequest request;
  private final RequestedKeys keys;
  private final long start;
  // Completes only if the watch is refused before its first event.
  private final CompletableFuture<HttpReply> refusal = new CompletableFuture<>();
  // Set before the first request is sent, and therefore before the first response.
  private @Nullable ServiceCall<WatchRequest, WatchResponse> call;
  private volatile int readyThreshold = HttpStream.UNSENT_BYTES_MAX;
  // Written by the thread that responds.
  private volatile @Nullable HttpStream stream;
  // Revision of a store that has gone back below the client's position; otherwise 0.
  private volatile long restoredRevision;
  // Belongs to the thread that responds. Not 0 between a compaction and the next watch.
  private long compactRevision;

  private KeyWatch(ApiRequest request, RequestedKeys keys, long start) {
    this.request = request;
    this.keys = keys;
    this.start = start;
  }

  /** Answers a request for changes. */
  static void start(ApiRequest request, Parameters parameters) {
    if (!request.http().method().equals("GET")) {
      throw ProblemException.invalid(
          "parameter watch needs GET, because the response does not end");
    }
    RequestedKeys keys =
        parameters.flag("prefix", true)
            ? RequestedKeys.prefix(request.name())
            : RequestedKeys.one(request.name());
    if (keys.key().isEmpty()) {
      throw ProblemException.of(ErrorCode.EMPTY_KEY);
    }
    KeyWatch watch = new KeyWatch(request, keys, first(request, parameters));
    ServiceCall<WatchRequest, WatchResponse> call = request.watch(watch);
    watch.call = call;
    request.reply(watch.refusal);
    call.send(watch.create(watch.start));
  }

  /** Returns the first revision to send; 0 for all later changes. */
  private static long first(ApiRequest request, Parameters parameters) {
    long revision = parameters.number("revision");
    String last = request.http().header(LAST_EVENT_ID);
    if (last.isEmpty()) {
      return revision;
    }
    try {
      return Math.addExact(Long.parseLong(last), 1);
    } catch (NumberFormatException | ArithmeticException e) {
      throw ProblemException.invalid("header Last-Event-ID must be the id of an event");
    }
  }

  private WatchRequest create(long revision) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(keys.key())
                .setRangeEnd(keys.end())
                .setStartRevision(revision))
        .build();
  }

  @Override
  public void setReadyThreshold(int bytes) {
    readyThreshold = bytes;
  }

  @Override
  public boolean isReady() {
    HttpStream begun = stream;
    return begun == null || begun.isReady();
  }

  @Override
  public void message(WatchResponse response) {
    long revision = response.getHeader().getRevision();
    if (response.getCreated()) {
      created(response, revision);
    } else if (response.getCanceled()) {
      compactRevision = Math.max(response.getCompactRevision(), restoredRevision);
      restoredRevision = 0;
      if (compactRevision == 0) {
        closed(status(response.getCancelReason()));
      } else {
        call().send(create(0));
      }
    } else if (response.getEventsCount() > 0) {
      writeEvents(response.getEventsList(), response.getFragment());
    } else if (compactRevision == 0) {
      write(": all changes so far have been sent\nid: " + revision + "\n\n");
    }
  }

  private void created(WatchResponse response, long revision) {
    if (response.getCanceled()) {
      closed(status(response.getCancelReason()));
    } else if (compactRevision > 0) {
      long compacted = compactRevision;
      compactRevision = 0;
      write(
          event(
              "id: " + revision + "\n",
              json -> {
                json.writeStringField("type", "compacted");
                json.writeNumberField("compact_revision", compacted);
                json.writeNumberField("revision", revision);
              }));
    } else {
      HttpStream begun =
          request.stream(
              "text/event-stream", Map.of("cache-control", "no-store", "x-accel-buffering", "no"));
      begun.setReadyThreshold(readyThreshold);
      stream = begun;
      write("id: " + (start > 0 ? start - 1 : revision) + "\n\n");
      askForPosition();
      if (start - 1 > revision && !request.http().header(LAST_EVENT_ID).isEmpty()) {
        cancelIfRestored(response.getWatchId());
      }
    }
  }

  /** Tells a store that went back from a member that lags, by a linearizable read. */
  private void cancelIfRestored(long watchId) {
    RangeRequest read = RangeRequest.newBuilder().setKey(keys.key()).setCountOnly(true).build();
    WatchCancelRequest cancel = WatchCancelRequest.newBuilder().setWatchId(watchId).build();
    var _ =
        request
            .call(KVGrpc.getRangeMethod(), read)
            .whenComplete(
                (now, failure) -> {
                  if (failure != null || now.getHeader().getRevision() < start - 1) {
                    // Without an answer the stream ends, and the client connects again.
                    restoredRevision = failure == null ? now.getHeader().getRevision() : 0;
                    call().send(WatchRequest.newBuilder().setCancelRequest(cancel).build());
                  }
                });
  }

  /** Returns the status of a denial, whose reason is the text of a gRPC error. */
  private static Status status(String reason) {
    int end = reason.indexOf(REASON);
    String text = end < 0 ? reason : reason.substring(end + REASON.length());
    return Status.fromCodeValue(ErrorCode.ofText(text).status().value()).withDescription(text);
  }

  @Override
  public void closed(Status status) {
    HttpStream begun = stream;
    if (begun == null) {
      refusal.completeExceptionally(ProblemException.of(status));
    } else {
      String reason = Objects.toString(status.getDescription(), status.getCode().name());
      write(": the watch has ended: " + reason.replaceAll("\\R", " ") + "\n\n");
      begun.end(); // a browser connects again, and continues where it was
    }
  }

  private ServiceCall<WatchRequest, WatchResponse> call() {
    return Objects.requireNonNull(call, "call");
  }

  private void write(String text) {
    Objects.requireNonNull(stream, "stream").write(text.getBytes(StandardCharsets.UTF_8));
  }

  private void writeEvents(List<Event> events, boolean fragment) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      long revision = event.getKv().getModRevision();
      boolean last =
          i + 1 == events.size()
              ? !fragment
              : events.get(i + 1).getKv().getModRevision() != revision;
      text.append(
          event(
              last ? "id: " + revision + "\n" : "",
              json -> {
                boolean put = event.getType() == Event.EventType.PUT;
                json.writeStringField("type", put ? "put" : "delete");
                ResponseJson.key(json, event.getKv(), put);
              }));
      if (text.length() >= PART_CHARS || i + 1 == events.size()) {
        write(text.toString());
        text.setLength(0);
      }
    }
  }

  private static String event(String id, JsonText.Content members) {
    byte[] data = ResponseJson.encode(json -> ResponseJson.writeObject(json, members));
    return id + "data: " + new String(data, StandardCharsets.UTF_8) + "\n\n";
  }

  /**
   * Asks regularly for the revision up to which everything has been sent. The response keeps the
   * connection open. It also moves the client's position, so that no compaction overtakes a client
   * whose keys do not change. If the member cannot confirm that it is current, the watch ends.
   */
  private void askForPosition() {
    request.repeat(
        () -> {
          if (!call().hasEnded()) {
            call()
                .send(
                    WatchRequest.newBuilder()
                        .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                        .build());
          }
        },
        SILENCE_SECONDS_MAX);
  }
}
