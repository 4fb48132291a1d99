package io.metastore.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.typed.WatchFeed;
import io.metastore.core.typed.WatchSink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Watch on a server. When its stream breaks, it opens a new one, there or on another server, and
 * continues after the last revision that it received. It requires a leader: a member that is cut
 * off from its cluster would never send an event.
 *
 * <p>It requests one response at a time, and only when the receiver is ready, so gRPC's flow
 * control slows down the server.
 */
final class RemoteWatch implements WatchFeed {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration RETRY_FIRST = Duration.ofMillis(20);
  private static final Duration RETRY_MAX = Duration.ofSeconds(1);

  private final ClusterConnection connection;
  private final WatchSink receiver;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, as are all fields below.
  private WatchCreateRequest create = WatchCreateRequest.getDefaultInstance();
  private @Nullable ClientCall<WatchRequest, WatchResponse> call;
  private @Nullable Future<?> reopening;
  private Duration retry = RETRY_FIRST;
  private boolean awaitingReceiver;
  private boolean ended;

  RemoteWatch(ClusterConnection connection, WatchSink receiver) {
    this.connection = connection;
    this.receiver = receiver;
  }

  @Override
  public void request(WatchRequest request) {
    lock.lock();
    try {
      if (request.hasProgressRequest()) {
        ClientCall<WatchRequest, WatchResponse> open = call;
        if (open != null && !ended) {
          boolean unused = connection.use(channel -> open.sendMessage(request));
        }
        return;
      }
      create = request.getCreateRequest();
    } finally {
      lock.unlock();
    }
    open();
  }

  private void open() {
    Metadata headers = new Metadata();
    headers.put(HAS_LEADER, "true");
    if (connection.session().isEmpty()) {
      open(headers);
      return;
    }
    // A fresh token, because a watch ends when its token expires.
    CompletableFuture<Void> unused =
        connection
            .session()
            .get()
            .freshToken()
            .handle(
                (token, failure) -> {
                  if (failure == null) {
                    RetryingCall.putToken(headers, token);
                    open(headers);
                  } else if (failure instanceof RefusedException refused) {
                    end(refused.code());
                  } else {
                    reopenLater(
                        failure instanceof MetastoreException lost ? lost.code() : ErrorCode.OTHER);
                  }
                  return null;
                });
  }

  /**
   * Schedules the stream to be opened again.
   *
   * @param reason reported as the watch's end if the connection is closing
   */
  private void reopenLater(ErrorCode reason) {
    lock.lock();
    try {
      if (ended) {
        return;
      }
      reopening = connection.schedule(retry, this::open).orElse(null);
      Duration longer = retry.multipliedBy(2);
      retry = longer.compareTo(RETRY_MAX) < 0 ? longer : RETRY_MAX;
      if (reopening != null) {
        return;
      }
      ended = true;
    } finally {
      lock.unlock();
    }
    receiver.end(reason);
  }

  private void open(Metadata headers) {
    boolean opened;
    lock.lock();
    try {
      opened = ended || connection.use(channel -> begin(channel, headers));
    } finally {
      lock.unlock();
    }
    if (!opened) {
      reopenLater(ErrorCode.STOPPED);
    }
  }

  /** Opens the stream. Called under the lock. */
  private void begin(Channel channel, Metadata headers) {
    ClientCall<WatchRequest, WatchResponse> opened =
        channel.newCall(EtcdMethods.WATCH, CallOptions.DEFAULT.withWaitForReady());
    call = opened;
    awaitingReceiver = false;
    opened.start(new Listener(opened), headers);
    opened.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    opened.request(1);
  }

  @Override
  public void ready() {
    lock.lock();
    try {
      ClientCall<WatchRequest, WatchResponse> open = call;
      if (awaitingReceiver && open != null) {
        awaitingReceiver = false;
        boolean unused = connection.use(channel -> open.request(1));
      }
    } finally {
      lock.unlock();
    }
  }

  private void end(ErrorCode reason) {
    close();
    receiver.end(reason);
  }

  @Override
  public void close() {
    lock.lock();
    try {
      ended = true;
      if (reopening != null) {
        reopening.cancel(false);
      }
      ClientCall<WatchRequest, WatchResponse> open = call;
      if (open != null) {
        boolean unused = connection.use(channel -> open.cancel("the watch was closed", null));
      }
    } finally {
      lock.unlock();
    }
  }

  private final class Listener extends ClientCall.Listener<WatchResponse> {
    private final ClientCall<WatchRequest, WatchResponse> stream;

    // Events of an incomplete response. If the stream breaks, the next one brings them again.
    private final List<Event> fragments = new ArrayList<>();

    Listener(ClientCall<WatchRequest, WatchResponse> stream) {
      this.stream = stream;
    }

    @Override
    public void onMessage(WatchResponse response) {
      if (response.getFragment()) {
        fragments.addAll(response.getEventsList());
        stream.request(1);
      } else if (fragments.isEmpty() || response.getCanceled()) {
        deliver(response);
      } else {
        fragments.addAll(response.getEventsList());
        deliver(response.toBuilder().clearEvents().addAllEvents(fragments).build());
        fragments.clear();
      }
    }

    private void deliver(WatchResponse response) {
      lock.lock();
      try {
        if (ended) {
          return;
        }
        ended = response.getCanceled();
        advance(response);
      } finally {
        lock.unlock();
      }
      receiver.send(response);
      lock.lock();
      try {
        // Under the lock: if the receiver becomes ready now, either this code or {@code ready()}
        // requests the next response.
        awaitingReceiver = true;
        if (receiver.isReady()) {
          awaitingReceiver = false;
          stream.request(1);
        }
        if (ended) {
          stream.cancel("the server ended the watch", null);
        }
      } finally {
        lock.unlock();
      }
    }

    /** Moves the start revision of the next stream past the events of a response. */
    private void advance(WatchResponse response) {
      retry = RETRY_FIRST;
      int events = response.getEventsCount();
      if (events > 0) {
        create =
            create.toBuilder()
                .setStartRevision(response.getEvents(events - 1).getKv().getModRevision() + 1)
                .build();
      } else if (!response.getCreated() || create.getStartRevision() == 0) {
        // A progress notification, or the creation of a watch without a start revision.
        create =
            create.toBuilder().setStartRevision(response.getHeader().getRevision() + 1).build();
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (StatusErrors.canReopen(status) || status.isOk()) {
        reopenLater(StatusErrors.code(status));
        return;
      }
      lock.lock();
      try {
        if (ended) {
          return;
        }
        ended = true;
      } finally {
        lock.unlock();
      }
      receiver.end(StatusErrors.code(status));
    }
  }
}
