package io.metastore.bench;

import com.google.protobuf.ByteString;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/** Fake watch service, which loses events, repeats them or cancels watches on demand. */
final class FakeWatches {
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock, as is the use of the streams.
  private final List<Watch> watches = new ArrayList<>();
  private final List<Event> history = new ArrayList<>();
  private final Map<ByteString, KeyValue> newest = new HashMap<>();
  private int sent;

  /** Number of the event, from 1 on over all watches, that is lost; 0 for none. */
  volatile int lost;

  /** Number of the event that is sent twice; 0 for none. */
  volatile int repeated;

  /** True to cancel each new watch at once. */
  volatile boolean canceling;

  /** True to ignore {@code prev_kv}. */
  volatile boolean forgetful;

  private record Watch(WatchCreateRequest request, StreamObserver<WatchResponse> out) {
    boolean covers(ByteString key) {
      ByteString end = request.getRangeEnd();
      var order = ByteString.unsignedLexicographicalComparator();
      return end.isEmpty()
          ? request.getKey().equals(key)
          : order.compare(request.getKey(), key) <= 0 && order.compare(key, end) < 0;
    }
  }

  /** Returns the number of watches. */
  int count() {
    lock.lock();
    try {
      return watches.size();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the key of each watch. */
  List<ByteString> keys() {
    lock.lock();
    try {
      return watches.stream().map(watch -> watch.request().getKey()).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the result of an action during which no other thread puts. */
  <T> T locked(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the newest record of a key; an empty one if it was never put. */
  KeyValue newest(ByteString key) {
    return locked(() -> newest.getOrDefault(key, KeyValue.getDefaultInstance()));
  }

  /** Sends an event to all watches of a key. The lock keeps events in the order of revisions. */
  KeyValue put(ByteString key, ByteString value, AtomicLong revision) {
    lock.lock();
    try {
      KeyValue previous = newest.get(key);
      KeyValue kv =
          KeyValue.newBuilder()
              .setKey(key)
              .setValue(value)
              .setModRevision(revision.incrementAndGet())
              .setVersion(previous == null ? 1 : previous.getVersion() + 1)
              .build();
      newest.put(key, kv);
      Event.Builder event = Event.newBuilder().setKv(kv);
      history.add((previous == null ? event : event.setPrevKv(previous)).build());
      for (Watch watch : watches) {
        if (watch.covers(key)) {
          event(watch, history.getLast());
        }
      }
      return kv;
    } finally {
      lock.unlock();
    }
  }

  private void event(Watch watch, Event event) {
    boolean previous = watch.request().getPrevKv() && !forgetful;
    WatchResponse response =
        WatchResponse.newBuilder()
            .setWatchId(watch.request().getWatchId())
            .addEvents(previous ? event : event.toBuilder().clearPrevKv().build())
            .build();
    sent++;
    if (sent != lost) {
      watch.out().onNext(response);
    }
    if (sent == repeated) {
      watch.out().onNext(response);
    }
  }

  ServerServiceDefinition service() {
    return new FakeService("Watch")
        .streaming(
            EtcdMethod.WATCH,
            WatchRequest.getDefaultInstance(),
            WatchResponse.getDefaultInstance(),
            this::watch)
        .build();
  }

  private StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
    return new StreamObserver<>() {
      @Override
      public void onNext(WatchRequest request) {
        lock.lock();
        try {
          create(request.getCreateRequest(), out);
        } finally {
          lock.unlock();
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }

  private void create(WatchCreateRequest request, StreamObserver<WatchResponse> out) {
    WatchResponse.Builder response =
        WatchResponse.newBuilder().setWatchId(request.getWatchId()).setCreated(true);
    out.onNext(response.build());
    if (canceling) {
      out.onNext(response.setCreated(false).setCanceled(true).setCancelReason("so told").build());
    } else {
      Watch watch = new Watch(request, out);
      watches.add(watch);
      long start = request.getStartRevision();
      for (Event event : start == 0 ? List.<Event>of() : history) {
        if (event.getKv().getModRevision() >= start && watch.covers(event.getKv().getKey())) {
          event(watch, event);
        }
      }
    }
  }
}
