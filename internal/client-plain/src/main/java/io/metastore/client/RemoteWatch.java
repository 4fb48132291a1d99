package io.metastore.client;

import com.google.common.collect.Comparators;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.api.Watch;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.Event;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watch on a server. When its stream breaks, or another endpoint becomes the current one, it opens
 * a new stream and continues after the last revision that it received. It requires a leader: a
 * member that is cut off from its cluster would never send an event.
 *
 * <p>If the new stream is from another cluster, or the store's revision has gone back, the watch
 * ends as after a compaction: the reader must read the keys again.
 *
 * <p>It requests one response at a time, and only when the receiver is ready, so gRPC's flow
 * control slows down the server. Thread-safe; all work is done on the event loop.
 */
final class RemoteWatch implements WatchFeed, EndpointFailover.Traffic {
  private static final Duration RETRY_FIRST = Duration.ofMillis(20);
  private static final Duration RETRY_MAX = Duration.ofSeconds(1);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  private static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  /** Id in the answer to a progress request. */
  private static final long ALL_WATCHES = -1;

  private final ClusterConnection connection;
  private final EndpointFailover failover;
  private final WatchSink receiver;
  private final LoopTimer timer;
  private final AtomicLong reconnections = new AtomicLong();
  // Set by any thread, so that a watch that is closed at once opens no stream.
  private volatile boolean ended;
  // Written by the event loop.
  private volatile @Nullable String obstacle;

  // The fields below belong to the event loop.
  private WatchCreateRequest create = WatchCreateRequest.getDefaultInstance();
  private @Nullable OpenStream stream;
  private Duration retry = RETRY_FIRST;
  private WatchPosition position = new WatchPosition(0);
  // True from the failure or the move of a stream until the next stream is accepted.
  private boolean broken;
  // True while the receiver has only a part of a response, which another stream cannot continue.
  private boolean withinResponse;

  RemoteWatch(ClusterConnection connection, WatchSink receiver) {
    this.connection = connection;
    this.receiver = receiver;
    failover = connection.failover();
    timer = new LoopTimer(connection);
  }

  @Override
  public void request(WatchRequest request) {
    if (request.hasProgressRequest()) {
      onStream(OpenStream::requestProgress);
    } else if (!connection.execute(() -> begin(request.getCreateRequest()))) {
      receiver.end(ErrorCode.STOPPED);
    }
  }

  @Override
  public void ready() {
    onStream(OpenStream::requestIfReady);
  }

  @Override
  public long reconnections() {
    return reconnections.get();
  }

  @Override
  public Optional<String> obstacle() {
    return Optional.ofNullable(obstacle).or(failover::obstacle);
  }

  @Override
  public void close() {
    ended = true;
    connection.execute(this::stop);
  }

  private void onStream(Consumer<OpenStream> action) {
    connection.execute(() -> Optional.ofNullable(stream).ifPresent(action));
  }

  private void begin(WatchCreateRequest request) {
    create = request;
    position = new WatchPosition(request.getStartRevision());
    failover.add(this);
    open();
  }

  @Override
  public void move() {
    dropStream();
    // The old connection may have died silently, so a restore can hide behind a move too.
    broken |= position.startRevision() > 0;
    open();
  }

  @Override
  public void abort() {
    end(ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST);
  }

  private void open() {
    if (connection.isClosed()) {
      end(ErrorCode.STOPPED);
    } else if (withinResponse) {
      abort();
    } else if (connection.session().isEmpty()) {
      open(Session.NO_TOKEN, false);
    } else {
      openWith(connection.session().get().token(), false);
    }
  }

  private void openWith(CompletableFuture<String> login, boolean afterRefusal) {
    var unused =
        login.whenComplete(
            (token, failure) -> {
              if (failure == null) {
                open(token, afterRefusal);
              } else if (stream == null && failure instanceof RefusedException refused) {
                end(refused.code());
              } else if (stream == null) {
                reopenLater(String.valueOf(failure.getMessage()));
              }
            });
  }

  private void open(String token, boolean afterRefusal) {
    if (!ended && stream == null) {
      OpenStream opened = new OpenStream(failover.pick(), token, afterRefusal);
      stream = opened;
      create = create.toBuilder().setStartRevision(position.startRevision()).build();
      // The reader may have read its keys over a connection that is lost now.
      broken |= create.getStartRevision() > 0 && !opened.endpoint.isConnected();
      opened.call.start(opened, CallHeaders.of(token, true));
      opened.call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
      opened.call.request(1);
    }
  }

  private void reopenLater(String reason) {
    if (!ended) {
      dropStream();
      obstacle = reason;
      broken |= position.startRevision() > 0;
      timer.set(retry, this::open);
      retry = Comparators.min(retry.multipliedBy(2), RETRY_MAX);
    }
  }

  private void dropStream() {
    timer.cancel();
    if (stream != null) {
      stream.call.cancel("the watch has left this stream", null);
      stream = null;
    }
  }

  private void stop() {
    ended = true;
    failover.remove(this);
    dropStream();
  }

  private void end(ErrorCode reason) {
    if (!ended) {
      stop();
      receiver.end(reason);
    }
  }

  /** Ends the watch, because the store's history is not the one that the watch has followed. */
  private void endInOtherHistory(ResponseHeader now) {
    System.getLogger(Watch.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "the store was restored or replaced: {0}; a watch has ended, so read its keys again",
            position.describe(now));
    stop();
    receiver.send(
        WatchResponse.newBuilder().setCanceled(true).setCompactRevision(now.getRevision()).build());
  }

  /** One gRPC call at one endpoint. It is ignored once the watch has dropped it. */
  private final class OpenStream extends ClientCall.Listener<WatchResponse> {
    private final EndpointChannel endpoint;
    private final String token;
    private final ClientCall<WatchRequest, WatchResponse> call;

    // Events of an incomplete response. If the stream breaks, the next one brings them again.
    private final List<Event> fragments = new ArrayList<>();
    private boolean awaitingReceiver;
    private boolean readerWantsProgress;

    // True if the token replaces one that was refused, until the server has accepted the watch.
    private boolean afterRefusal;
    private boolean accepted;

    OpenStream(EndpointChannel endpoint, String token, boolean afterRefusal) {
      this.endpoint = endpoint;
      this.token = token;
      this.afterRefusal = afterRefusal;
      // The call does not wait for a connection, so that the watch learns why there is none.
      call = endpoint.channel().newCall(EtcdMethods.WATCH, connection.callOptions());
    }

    @Override
    public void onMessage(WatchResponse response) {
      if (!equals(stream)) {
        return;
      }
      if (response.getCanceled()) {
        if (!reopensWithNewToken(StatusErrors.ofCanceledWatch(response))) {
          stop();
          receiver.send(response);
        }
      } else if (response.getCreated()) {
        checkHistory(response);
      } else if (response.getWatchId() == ALL_WATCHES && !readerWantsProgress) {
        position.progress(response.getHeader(), System.nanoTime());
        call.request(1);
      } else if (response.getFragment() && !receiver.takesFragments()) {
        fragments.addAll(response.getEventsList());
        call.request(1);
      } else if (fragments.isEmpty()) {
        deliver(response);
      } else {
        fragments.addAll(response.getEventsList());
        deliver(response.toBuilder().clearEvents().addAllEvents(fragments).build());
        fragments.clear();
      }
    }

    /** Opens another stream after a login and returns true, if a new token may mend a refusal. */
    private boolean reopensWithNewToken(Status refusal) {
      // Servers deny a new watch with the same text for an outdated token as for a missing right.
      boolean ambiguous = !accepted && StatusErrors.code(refusal) == ErrorCode.PERMISSION_DENIED;
      if (afterRefusal
          || connection.session().isEmpty()
          || !(ambiguous || Session.needsLogin(token, refusal))) {
        return false;
      }
      dropStream();
      openWith(connection.session().get().tokenAfter(token), true);
      return true;
    }

    private void checkHistory(WatchResponse created) {
      ResponseHeader now = created.getHeader();
      if (position.isForeign(now)) {
        endInOtherHistory(now);
      } else if (position.isAheadOf(now)) {
        checkRevision(created);
      } else {
        accept(created);
      }
    }

    /** Tells a store that went back from a member that lags, by a linearizable read. */
    private void checkRevision(WatchResponse created) {
      RangeRequest read =
          RangeRequest.newBuilder().setKey(create.getKey()).setCountOnly(true).build();
      var unused =
          RetryingCall.send(connection, EtcdMethods.RANGE, read, READ_TIMEOUT, Integer.MAX_VALUE)
              .whenComplete(
                  (now, failure) -> {
                    if (!equals(stream)) {
                      return;
                    }
                    if (failure != null) {
                      reopenLater(String.valueOf(failure.getMessage()));
                    } else if (position.isAheadOf(now.getHeader())) {
                      endInOtherHistory(now.getHeader());
                    } else {
                      accept(created);
                    }
                  });
    }

    private void accept(WatchResponse created) {
      accepted = true;
      afterRefusal = false;
      if (broken) {
        broken = false;
        reconnections.incrementAndGet();
      }
      deliver(created);
      if (connection.hasAlternatives()) {
        timer.set(WatchPosition.PROGRESS_INTERVAL, this::refreshPosition);
      }
    }

    /** Without this, a watch of quiet keys could not move after a compaction. */
    private void refreshPosition() {
      if (!awaitingReceiver) {
        call.sendMessage(PROGRESS);
      }
      timer.set(WatchPosition.PROGRESS_INTERVAL, this::refreshPosition);
    }

    void requestProgress() {
      readerWantsProgress = true;
      call.sendMessage(PROGRESS);
    }

    private void deliver(WatchResponse response) {
      retry = RETRY_FIRST;
      withinResponse = response.getFragment();
      position.advance(response);
      receiver.send(response);
      awaitingReceiver = true;
      requestIfReady();
    }

    void requestIfReady() {
      if (awaitingReceiver && receiver.isReady()) {
        awaitingReceiver = false;
        call.request(1);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!equals(stream)) {
        return;
      }
      if (status.isOk()
          || StatusErrors.canReopen(status)
          || (connection.hasAlternatives() && StatusErrors.isTurnedAway(status))) {
        failover.suspect(endpoint);
        reopenLater(endpoint.describe(status));
      } else if (!reopensWithNewToken(status)) {
        end(StatusErrors.code(status));
      }
    }
  }
}
