package io.metastore.raft.embedded;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchProgressRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Stream of an embedded node with one watch. If the node starts again or repairs its store, the
 * watch goes on at the first revision whose events it may lack. Thread-safe.
 */
final class NodeFeed implements WatchFeed, WatchReceiver {
  private record Attached(Node node, WatchStream stream, CompletableFuture<Void> mayBegin) {}

  private final EmbeddedNode embedded;
  private final WatchSink sink;
  // True from the end of a stream until the next node runs.
  private final AtomicBoolean ended = new AtomicBoolean();
  // The request that creates the watch comes before all other calls.
  private volatile WatchCreateRequest create = WatchCreateRequest.getDefaultInstance();
  private volatile Node node;
  // Null before the first stream.
  private volatile @Nullable Attached attached;
  // One stream at a time writes these two. The revision is 0 for a watch from now on.
  private volatile long nextRevision;
  private volatile boolean withinRevision;

  // True once the present stream has sent something.
  private volatile boolean answered;

  private volatile boolean closed;
  // Replaced with each stream.
  private volatile NodeMonitor.WatchMeter meter = NodeMonitor.WatchMeter.NONE;

  NodeFeed(EmbeddedNode embedded, WatchSink sink) {
    this.embedded = embedded;
    this.sink = sink;
    node = embedded.node();
  }

  @Override
  public void request(WatchRequest request) {
    Attached now = attached;
    if (request.hasCreateRequest()) {
      create = request.getCreateRequest();
      nextRevision = create.getStartRevision();
      embedded.feeds().add(this);
      attach(node);
    } else if (now != null) {
      forward(now, request);
    }
  }

  /** Asks for a notice of progress if the watch has begun, and lacks a revision. */
  void requestProgressTo(long revision) {
    if (nextRevision > 0 && nextRevision <= revision) {
      request(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    }
  }

  private void attach(Node next) {
    node = next;
    answered = false;
    ProgramGate gate = ProgramGate.of(next);
    if (gate.restarts()) {
      end(ErrorCode.STOPPED);
      return;
    }
    meter = embedded.monitor().watch(create);
    var now =
        new Attached(
            next,
            next.store().watch(this),
            nextRevision == 0 ? gate.whenAtPresent() : CompletableFuture.allOf());
    attached = now;
    forward(
        now,
        WatchRequest.newBuilder()
            .setCreateRequest(create.toBuilder().setStartRevision(nextRevision))
            .build());
    if (closed) {
      close();
    }
  }

  private static void forward(Attached to, WatchRequest request) {
    // The wait fails only if the watch or the node closes, which ends the stream.
    var _ = to.mayBegin().thenRun(() -> to.stream().request(request));
  }

  @Override
  public Optional<String> obstacle() {
    return Optional.ofNullable(attached)
        .filter(now -> !now.mayBegin().isDone())
        .map(now -> ProgramGate.of(now.node()).obstacle());
  }

  @Override
  public void ready() {
    Attached now = attached;
    if (now != null) {
      now.stream().ready();
    }
  }

  @Override
  public void close() {
    closed = true;
    embedded.feeds().remove(this);
    meter.close();
    Attached now = attached;
    if (now != null) {
      now.mayBegin().cancel(false);
      now.stream().close();
    }
  }

  @Override
  public boolean isReady() {
    return sink.isReady();
  }

  @Override
  public void send(WatchResponse response) {
    // First, because a response that the sink has not taken must come again.
    sink.send(response);
    withinRevision = response.getFragment();
    answered = true;
    if (response.getEventsCount() > 0) {
      nextRevision = response.getEventsList().getLast().getKv().getModRevision() + 1;
    } else if (!response.getCreated() || nextRevision == 0) {
      nextRevision = Math.max(nextRevision, response.getHeader().getRevision() + 1);
    }
    meter.sent(response);
  }

  @Override
  public void aborted() {
    if (withinRevision) {
      end(ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST);
    } else {
      meter.close();
      attach(node);
    }
  }

  @Override
  public void resumableAt(long watchId, long revision) {
    // The last event of a quiet key may be older than the last compaction.
    nextRevision = Math.max(nextRevision, revision);
  }

  @Override
  public void readyForRequest() {
    // The only request of this stream has been sent.
  }

  @Override
  public void end(ErrorCode reason) {
    if (ended.getAndSet(true)) {
      return;
    }
    meter.close();
    // A store that differs from the majority may have sent wrong events, which the reader must
    // learn.
    boolean repairs = reason == ErrorCode.UNHEALTHY || (reason == ErrorCode.CORRUPT && !answered);
    // A failed task may end the stream before the node knows whether it starts again.
    if (withinRevision
        || (!repairs && reason != ErrorCode.STOPPED && !ProgramGate.of(node).restarts())) {
      embedded.feeds().remove(this);
      sink.end(reason);
      return;
    }
    CompletableFuture<Node> later = repairs ? embedded.afterPause() : embedded.successorOf(node);
    var _ =
        later
            .thenAccept(
                next -> {
                  ended.set(false);
                  if (!closed) {
                    attach(next);
                  }
                })
            .exceptionally(
                failure -> {
                  sink.end(reason);
                  return null;
                });
  }
}
