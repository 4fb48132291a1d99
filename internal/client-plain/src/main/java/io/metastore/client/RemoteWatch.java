package io.metastore.client;

import io.grpc.Status;
import io.metastore.api.Watch;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.host.Backoff;
import io.metastore.api.host.LastingLog;
import io.metastore.core.message.Event;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.Call;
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
 * Watch on a server. When its stream breaks, or another endpoint becomes the current one, it joins
 * another stream and continues after the last revision that it received.
 *
 * <p>If the new stream is from another cluster, or the store's revision has gone back, the watch
 * ends as after a compaction: the reader must read the keys again.
 *
 * <p>If events find no room in the receiver or its backlog, the watch pauses, and later reads them
 * from the store's history. Thread-safe; all work is done on the event loop.
 */
final class RemoteWatch implements WatchFeed, EndpointFailover.Traffic {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterConnection connection;
  private final EndpointFailover failover;
  private final WatchSink receiver;
  private final WatchBacklog backlog;
  private final LoopTimer timer;
  private final AtomicLong reconnections = new AtomicLong();
  // Set by any thread, so that a watch that is closed at once opens no stream.
  private volatile boolean ended;
  // Written by the event loop.
  private volatile @Nullable String obstacle;

  // The fields below belong to the event loop.
  private WatchCreateRequest create = WatchCreateRequest.getDefaultInstance();
  private @Nullable StreamUse stream;
  private final Backoff retry = Backoff.forOutage();
  private WatchPosition position = new WatchPosition(0);
  // True from the failure or the move of a stream until the next stream is accepted.
  private boolean broken;
  // True while the receiver has only a part of a response, which another stream cannot continue.
  private boolean withinResponse;

  RemoteWatch(ClusterConnection connection, WatchSink receiver) {
    this.connection = connection;
    this.receiver = receiver;
    backlog = connection.streams().backlogOf(receiver);
    failover = connection.failover();
    timer = new LoopTimer(connection);
  }

  @Override
  public void request(WatchRequest request) {
    if (request.hasProgressRequest()) {
      onStream(StreamUse::requestProgress);
    } else if (!connection.execute(() -> begin(request.getCreateRequest()))) {
      receiver.end(ErrorCode.STOPPED);
    }
  }

  @Override
  public void ready() {
    connection.execute(backlog::drain);
    onStream(StreamUse::resume);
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
  public Optional<Throwable> obstacleCause() {
    return failover.obstacleCause();
  }

  @Override
  public void close() {
    ended = true;
    connection.execute(this::stop);
  }

  private void onStream(Consumer<StreamUse> action) {
    connection.execute(() -> Optional.ofNullable(stream).ifPresent(action));
  }

  /** Creates the watch at the position of one whose connection has failed. */
  void resume(WatchCreateRequest request, WatchPosition from) {
    connection.execute(
        () -> {
          broken = from.startRevision() > 0;
          begin(request, from);
        });
  }

  private void begin(WatchCreateRequest request) {
    begin(request, new WatchPosition(request.getStartRevision()));
  }

  private void begin(WatchCreateRequest request, WatchPosition from) {
    create = request;
    position = from;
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
      openWith(connection.session().get().tokenForWatch(null), false);
    }
  }

  private void openWith(CompletableFuture<String> login, boolean afterRefusal) {
    var _ =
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
      SharedStream shared = connection.streams().pick(token, create);
      // The reader may have read its keys over a connection that is lost now.
      broken |= position.startRevision() > 0 && !shared.endpoint().isConnected();
      stream = new StreamUse(shared, afterRefusal);
      stream.subscribe(position.startRevision());
    }
  }

  private void reopenLater(String reason) {
    if (!ended) {
      dropStream();
      obstacle = reason;
      broken |= position.startRevision() > 0;
      timer.set(retry.next(), this::open);
    }
  }

  private void dropStream() {
    timer.cancel();
    if (stream != null) {
      stream.shared.leave(stream);
      stream = null;
    }
  }

  private void stop() {
    ended = true;
    failover.remove(this);
    dropStream();
    backlog.flush();
  }

  private void end(ErrorCode reason) {
    if (!ended) {
      stop();
      receiver.end(reason);
    }
  }

  /** Ends the watch, because the store's history is not the one that the watch has followed. */
  private void endInOtherHistory(ResponseHeader now) {
    LastingLog.of(Watch.class)
        .log(
            System.Logger.Level.WARNING,
            "the store was restored or replaced: {0}; a watch has ended, so read its keys again",
            position.describe(now));
    stop();
    receiver.send(
        WatchResponse.newBuilder().setCanceled(true).setCompactRevision(now.getRevision()).build());
  }

  /** The watch's use of one stream. */
  private final class StreamUse implements SharedStream.Subscriber {
    private final SharedStream shared;

    // Events of an incomplete response. If the stream breaks, the next one brings them again.
    private final List<Event> fragments = new ArrayList<>();
    // The subscription begins at the first revision, and the reader wants events from the second.
    private long subscribedFrom;
    private long wantedFrom;
    private boolean awaitingReceiver;
    private boolean readerWantsProgress;

    // True if the token replaces one that was refused, until the server has accepted the watch.
    private boolean afterRefusal;
    private boolean accepted;

    StreamUse(SharedStream shared, boolean afterRefusal) {
      this.shared = shared;
      this.afterRefusal = afterRefusal;
    }

    void subscribe(long revision) {
      subscribedFrom = revision;
      wantedFrom = position.startRevision();
      fragments.clear();
      shared.subscribe(
          this,
          create.toBuilder()
              .setStartRevision(revision)
              .setMetastoreClusterId(position.clusterId())
              .build());
    }

    @Override
    public boolean isReady() {
      return backlog.isReady();
    }

    @Override
    public void receive(WatchResponse response) {
      if (response.getCanceled()) {
        canceled(response);
      } else if (response.getCreated()) {
        checkHistory(response);
      } else if (response.getEventsCount() > 0 && !backlog.hasRoom(response)) {
        awaitingReceiver = true;
        position.continueAt(Math.max(wantedFrom, response.getEvents(0).getKv().getModRevision()));
        shared.pause(this);
      } else if (response.getFragment() && !receiver.takesFragments()) {
        fragments.addAll(response.getEventsList());
      } else if (fragments.isEmpty()) {
        deliver(response);
      } else {
        fragments.addAll(response.getEventsList());
        deliver(response.toBuilder().clearEvents().addAllEvents(fragments).build());
        fragments.clear();
      }
    }

    private void canceled(WatchResponse response) {
      long compacted = response.getCompactRevision();
      if (subscribedFrom < compacted && compacted <= wantedFrom) {
        subscribe(position.startRevision());
      } else if (!reopensWithNewToken(
          StatusErrors.ofCanceledWatch(response), response.getCreated())) {
        stop();
        receiver.send(response);
      }
    }

    /** Joins another stream after a login and returns true, if a new token may mend a refusal. */
    private boolean reopensWithNewToken(Status refusal, boolean atCreation) {
      // Servers deny a new watch with the same text for an outdated token as for a missing right.
      boolean ambiguous = atCreation && StatusErrors.code(refusal) == ErrorCode.PERMISSION_DENIED;
      if (afterRefusal
          || connection.session().isEmpty()
          || !(ambiguous || Session.needsLogin(shared.token(), refusal))) {
        return false;
      }
      dropStream();
      openWith(connection.session().get().tokenForWatch(shared.token()), true);
      return true;
    }

    private void checkHistory(WatchResponse created) {
      ResponseHeader now = created.getHeader();
      if (position.isForeign(created)) {
        endInOtherHistory(now);
      } else if (!accepted && position.isAheadOf(now)) {
        shared.pause(this);
        checkRevision(created);
      } else {
        accept(created);
        // While one watch waits for its start revision, a server reports no progress on the stream.
        if (subscribedFrom > now.getRevision() && now.getRevision() > 0 && !create.getFragment()) {
          subscribe(now.getRevision());
        }
      }
    }

    /** Tells a store that went back from a member that lags, by a linearizable read. */
    private void checkRevision(WatchResponse created) {
      RangeRequest read =
          RangeRequest.newBuilder().setKey(create.getKey()).setCountOnly(true).build();
      var _ =
          RetryingCall.send(connection, Call.RANGE, read, READ_TIMEOUT, Integer.MAX_VALUE)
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
                      subscribe(position.startRevision());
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
      if (readerWantsProgress) {
        shared.requestProgress();
      }
    }

    void requestProgress() {
      readerWantsProgress = true;
      shared.requestProgress();
    }

    @Override
    public void progress(WatchResponse response, boolean covered) {
      if (!readerWantsProgress) {
        long before = position.startRevision();
        position.progress(response.getHeader(), System.nanoTime());
        if (position.startRevision() > before && !withinResponse && backlog.isReady()) {
          var passed = response.getHeader().toBuilder().setRevision(position.startRevision() - 1);
          backlog.send(response.toBuilder().setHeader(passed).build());
        }
      } else if (covered) {
        readerWantsProgress = false;
        deliver(response);
      } else {
        shared.requestProgress();
      }
    }

    private void deliver(WatchResponse response) {
      retry.reset();
      withinResponse = response.getFragment();
      WatchPosition.withoutEventsBefore(wantedFrom, response)
          .ifPresent(
              wanted -> {
                position.advance(wanted);
                backlog.send(wanted);
              });
    }

    void resume() {
      if (awaitingReceiver && backlog.isReady()) {
        awaitingReceiver = false;
        subscribe(position.startRevision());
      }
      shared.read();
    }

    @Override
    public void evicted() {
      move();
    }

    @Override
    public void closed(Status status) {
      if (status.isOk()
          || StatusErrors.canReopen(status)
          // The server had no room for a request, which may be that of another watch.
          || StatusErrors.code(status) == ErrorCode.REQUEST_TOO_MANY_REQUESTS
          || (connection.hasAlternatives() && StatusErrors.isTurnedAway(status))) {
        failover.suspect(shared.endpoint());
        reopenLater(shared.endpoint().describe(status));
      } else if (!reopensWithNewToken(status, !accepted)) {
        end(StatusErrors.code(status));
      }
    }
  }
}
