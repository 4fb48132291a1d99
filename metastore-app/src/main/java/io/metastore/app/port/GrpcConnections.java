package io.metastore.app.port;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Connections of a port that have had a gRPC call, and the means of asking their clients to
 * reconnect. Thread-safe.
 *
 * <p>The request is gRPC's graceful GOAWAY. The client sends further calls over a new connection.
 * The old connection stays open until its last call has ended, however long that takes.
 */
public final class GrpcConnections {
  private static final Attributes.Key<Entry> KEY = Attributes.Key.create("grpc-connection");

  /** A client is asked early by up to this part of the age, so that not all move at once. */
  private static final double JITTER = 0.25;

  private final Object lock = new Object();
  // Guarded by lock: the connections that were not asked, the oldest first.
  private final Set<Entry> staying = new LinkedHashSet<>();

  /** One connection. Its age counts from the start of HTTP/2. */
  private static final class Entry {
    private final Channel channel;
    private final long sinceNanos = System.nanoTime();
    private final double partOfAge = 1 - ThreadLocalRandom.current().nextDouble(JITTER);
    // Set after the GOAWAY, so that no client resumes a stream on this connection.
    private volatile boolean leaving;

    Entry(Channel channel) {
      this.channel = channel;
    }
  }

  /** Returns true if the client of a call with these attributes was asked to reconnect. */
  public static boolean isLeaving(Attributes call) {
    Entry entry = call.get(KEY);
    return entry != null && entry.leaving;
  }

  /** Adds an attribute for a new connection. Returns what to run at its first gRPC call. */
  Runnable prepare(Channel channel, Attributes.Builder attributes) {
    Entry entry = new Entry(channel);
    attributes.set(KEY, entry);
    return () -> {
      locked(() -> staying.add(entry));
      channel.closeFuture().addListener(closed -> locked(() -> staying.remove(entry)));
    };
  }

  /** Returns the number of connections that were not asked to reconnect. */
  public int count() {
    return locked(staying::size);
  }

  /** Asks the oldest connections to reconnect. Returns how many there were. */
  public int askOldest(int countMax) {
    return ask(entry -> true, countMax);
  }

  /** Asks connections that are almost this old, or older, to reconnect. Returns their number. */
  public int askAged(Duration age, int countMax) {
    long now = System.nanoTime();
    long nanos = TimeUnit.NANOSECONDS.convert(age);
    return ask(entry -> now - entry.sinceNanos >= nanos * entry.partOfAge, countMax);
  }

  private int ask(Predicate<Entry> due, int countMax) {
    List<Entry> chosen =
        locked(
            () -> {
              List<Entry> first = staying.stream().filter(due).limit(countMax).toList();
              first.forEach(staying::remove);
              return first;
            });
    for (Entry entry : chosen) {
      entry.channel.pipeline().addFirst(new LingeringClose());
      // gRPC's handler turns this into a GOAWAY, and completes the future when it has written that.
      entry.channel.close().addListener(sent -> entry.leaving = true);
    }
    return chosen.size();
  }

  private <T> T locked(Supplier<T> work) {
    synchronized (lock) {
      return work.get();
    }
  }
}
