package io.metastore.app.cluster;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.metastore.core.message.Event;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.support.TestThread;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Watch of a load's keys at one member, throughout a fault. It requires a leader. When its stream
 * ends, it goes on after the last revision that it has. Thread-safe.
 */
final class ResumingWatch implements AutoCloseable {
  private static final long LOOK_MILLIS = 100;

  private final MemberClient client;
  private final String prefix;
  private final Queue<Event> events = new ConcurrentLinkedQueue<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Context.CancellableContext streams = Context.ROOT.withCancellation();
  // Written by one stream at a time, like the fields below.
  private volatile long nextRevision;
  private volatile boolean open;
  private volatile boolean complete;

  private ResumingWatch(MemberClient client, String prefix, long from) {
    this.client = client;
    this.prefix = prefix;
    this.nextRevision = from;
  }

  /** Starts to watch the keys with a prefix from a revision on. */
  static ResumingWatch start(MemberClient client, String prefix, long from) {
    ResumingWatch watch = new ResumingWatch(client, prefix, from);
    var _ = TestThread.start(watch.streams.wrap(watch::keepOpen));
    return watch;
  }

  private void keepOpen() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    try {
      do {
        if (!open) {
          open = true;
          WatchRequest request = AppliedWrites.watchOf(prefix, nextRevision);
          client
              .watches()
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .watch(new Receiver())
              .onNext(request);
        }
      } while (!closed.await(LOOK_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns true if the put has arrived with which {@link AppliedWrites#read} ends a load. */
  boolean isComplete() {
    return complete;
  }

  /** Returns the events before that put. */
  List<Event> events() {
    return List.copyOf(events);
  }

  @Override
  public void close() {
    closed.countDown();
    streams.close();
  }

  private final class Receiver implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      for (Event event : response.getEventsList()) {
        nextRevision = event.getKv().getModRevision() + 1;
        if (event.getKv().getKey().toStringUtf8().equals(AppliedWrites.endOf(prefix))) {
          complete = true;
        } else if (!complete) {
          events.add(event);
        }
      }
    }

    @Override
    public void onError(Throwable failure) {
      open = false;
    }

    @Override
    public void onCompleted() {
      open = false;
    }
  }
}
