package io.metastore.client;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.typed.WatchFeed;
import io.metastore.protocol.typed.WatchSink;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Watch that outlasts its connection. On the next connection of the {@link ConnectionGuard}, it
 * goes on after the last response that its reader has taken. Thread-safe.
 */
final class MovableWatch implements WatchFeed {
  private final ConnectionGuard guard;
  private final WatchSink reader;
  // Keeps the responses of two connections apart, and guards the next three fields.
  private final ReentrantLock lock = new ReentrantLock();
  private WatchCreateRequest create = WatchCreateRequest.getDefaultInstance();
  private final WatchPosition taken = new WatchPosition(0);
  private boolean withinResponse;
  // Written under the lock.
  private volatile Attachment attachment;
  private volatile boolean closed;

  MovableWatch(ConnectionGuard guard, WatchSink reader) {
    this.guard = guard;
    this.reader = reader;
    attachment = new Attachment(guard.connection(), 0);
  }

  @Override
  public void request(WatchRequest request) {
    if (!request.hasCreateRequest()) {
      attachment.watch.request(request);
      return;
    }
    lock.lock();
    try {
      create = request.getCreateRequest();
      taken.continueAt(create.getStartRevision());
      guard.watches().add(this);
      attachment.watch.request(request);
      // The guard may have replaced the connection before it knew this watch.
      attach();
    } finally {
      lock.unlock();
    }
  }

  /** Moves to the guard's connection, unless the watch is there. */
  void attach() {
    lock.lock();
    try {
      Attachment old = attachment;
      if (old.connection.equals(guard.connection())) {
        return;
      }
      old.watch.close();
      if (withinResponse) {
        finish(ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST);
        return;
      }
      attachment = new Attachment(guard.connection(), reconnections());
      attachment.watch.resume(create, taken.copy());
      if (closed) {
        close();
      }
    } finally {
      lock.unlock();
    }
  }

  private void finish(ErrorCode reason) {
    reader.end(reason);
    guard.watches().remove(this);
  }

  @Override
  public void ready() {
    attachment.watch.ready();
  }

  @Override
  public long reconnections() {
    Attachment now = attachment;
    return now.earlierReconnections + now.watch.reconnections();
  }

  @Override
  public Optional<String> obstacle() {
    return attachment.watch.obstacle();
  }

  @Override
  public Optional<Throwable> obstacleCause() {
    return attachment.watch.obstacleCause();
  }

  @Override
  public void close() {
    closed = true;
    guard.watches().remove(this);
    attachment.watch.close();
  }

  /**
   * The watch on one connection. After an error there, responses may have gaps, and are dropped.
   */
  private final class Attachment implements WatchSink {
    private final ClusterConnection connection;
    private final long earlierReconnections;
    private final RemoteWatch watch;

    Attachment(ClusterConnection connection, long earlierReconnections) {
      this.connection = connection;
      this.earlierReconnections = earlierReconnections;
      watch = new RemoteWatch(connection, this);
    }

    @Override
    public boolean isReady() {
      return reader.isReady();
    }

    @Override
    public boolean takesFragments() {
      return reader.takesFragments();
    }

    @Override
    public void send(WatchResponse response) {
      lock.lock();
      try {
        if (connection.loop().error() == null) {
          reader.send(response);
          taken.advance(response);
          withinResponse = response.getFragment();
          if (response.getCanceled()) {
            guard.watches().remove(MovableWatch.this);
          }
        }
      } catch (Error e) {
        connection.loop().note(e);
        throw e;
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void end(ErrorCode reason) {
      if (connection.loop().error() == null) {
        finish(reason);
      }
    }
  }
}
