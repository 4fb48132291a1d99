package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Clients that write, read, watch and renew a lease at all members in turn. A call that fails is
 * repeated once. Each client has a thread; one other thread may call the methods.
 */
final class UpgradeLoad implements AutoCloseable {
  private static final ByteString FIRST = ByteString.copyFromUtf8("key/");
  private static final ByteString END = ByteString.copyFromUtf8("key0");
  private static final ByteString LEASED = ByteString.copyFromUtf8("leased");
  private static final int WRITERS = 2;
  private static final int LARGE_KEYS = 5;
  private static final int LARGE_BYTES = 6000;

  /** Longer than a renewal that fails at its deadline and is repeated. */
  private static final int TTL_SECONDS = 2 * FailoverClient.DEADLINE_SECONDS + 10;

  /** Number of events after which the watch goes on at the next member. */
  private static final int EVENTS_PER_STREAM = 8;

  private static final int POLL_MILLIS = 100;

  private record Write(ByteString key, long revision) {
    static Write of(KeyValue stored) {
      return new Write(stored.getKey(), stored.getModRevision());
    }
  }

  /** Step of a client, which it repeats. */
  @FunctionalInterface
  private interface Step {
    void run(FailoverClient client, int number) throws Exception;
  }

  private final List<Integer> ports;
  private final long lease;
  private final Set<Write> acknowledged = ConcurrentHashMap.newKeySet();
  private final Queue<Write> watched = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<AtomicInteger> steps = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger repeated = new AtomicInteger();
  // Written by the watching thread.
  private volatile long watchedRevision;
  private volatile boolean closed;

  /** Starts the clients. */
  UpgradeLoad(List<Integer> ports, FailoverClient root) {
    this.ports = List.copyOf(ports);
    var grant = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    lease = root.call(to -> LeaseGrpc.newBlockingStub(to).leaseGrant(grant)).getID();
    var put = PutRequest.newBuilder().setKey(LEASED).setLease(lease).build();
    watchedRevision =
        root.call(to -> KVGrpc.newBlockingStub(to).put(put)).getHeader().getRevision();
    for (int i = 0; i < WRITERS; i++) {
      String writer = i + "/";
      start((client, number) -> write(client, writer + number));
    }
    start(this::overwriteLarge);
    start((client, number) -> renew(client));
    start((client, number) -> watch(client));
  }

  private void start(Step step) {
    AtomicInteger done = new AtomicInteger();
    FailoverClient client = new FailoverClient(ports, steps.size());
    steps.add(done);
    threads.add(
        TestThread.start(
            () -> {
              try (client) {
                while (!closed) {
                  step.run(client, done.get());
                  done.incrementAndGet();
                  BackgroundLoad.pause();
                }
              } catch (Exception | AssertionError e) {
                failures.add(e);
              }
              repeated.addAndGet(client.repeated());
            }));
  }

  /** Puts a new key, and reads it at the next member. */
  private void write(FailoverClient client, String name) {
    ByteString key = FIRST.concat(ByteString.copyFromUtf8(name));
    var put = PutRequest.newBuilder().setKey(key).setValue(key).build();
    long revision =
        client.call(to -> KVGrpc.newBlockingStub(to).put(put)).getHeader().getRevision();
    acknowledged.add(new Write(key, revision));
    var get = RangeRequest.newBuilder().setKey(key).build();
    RangeResponse read = client.call(to -> KVGrpc.newBlockingStub(to).range(get));
    assertEquals(List.of(key), read.getKvsList().stream().map(KeyValue::getValue).toList());
  }

  /** Overwrites one of a few keys with a large value, and reads that version at the next member. */
  private void overwriteLarge(FailoverClient client, int number) {
    ByteString key = FIRST.concat(ByteString.copyFromUtf8("large/" + number % LARGE_KEYS));
    var put = PutRequest.newBuilder().setKey(key).setValue(largeValue(number)).build();
    long revision =
        client.call(to -> KVGrpc.newBlockingStub(to).put(put)).getHeader().getRevision();
    var get = RangeRequest.newBuilder().setKey(key).setRevision(revision).build();
    RangeResponse read = client.call(to -> KVGrpc.newBlockingStub(to).range(get));
    assertEquals(put.getValue(), read.getKvs(0).getValue());
  }

  /** Returns a value that begins with its number. Only those with odd numbers compress. */
  private static ByteString largeValue(int number) {
    byte[] noise = new byte[number % 2 == 0 ? LARGE_BYTES - Integer.BYTES : LARGE_BYTES / 2];
    new Random(number).nextBytes(noise);
    return ByteString.copyFrom(ByteBuffer.allocate(LARGE_BYTES).putInt(number).put(noise).array());
  }

  private static void checkValue(KeyValue stored) {
    ByteString value = stored.getValue();
    assertEquals(
        value.size() == LARGE_BYTES
            ? largeValue(value.asReadOnlyByteBuffer().getInt())
            : stored.getKey(),
        value);
  }

  private void renew(FailoverClient client) {
    long ttl =
        client.call(
            to -> {
              var stream = LeaseGrpc.newBlockingV2Stub(to).leaseKeepAlive();
              try {
                return ask(stream, LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                    .getTTL();
              } finally {
                stream.cancel("one renewal is enough", null);
              }
            });
    assertEquals(TTL_SECONDS, ttl, "the lease has ended");
  }

  /** Watches at one member, from the first revision that has not arrived. */
  private void watch(FailoverClient client) throws InterruptedException {
    // A watch with an unknown token is refused like one without a permission.
    client.logOut();
    BlockingClientCall<WatchRequest, WatchResponse> stream = client.call(this::openWatch);
    try {
      int enough = watched.size() + EVENTS_PER_STREAM;
      while (!closed && watched.size() < enough) {
        try {
          WatchResponse response = stream.read(POLL_MILLIS, TimeUnit.MILLISECONDS);
          if (response == null) {
            return;
          }
          assertFalse(response.getCanceled(), response::toString);
          for (var event : response.getEventsList()) {
            checkValue(event.getKv());
            watched.add(Write.of(event.getKv()));
            watchedRevision = event.getKv().getModRevision();
          }
        } catch (TimeoutException quiet) {
          // Looks whether the load is closed.
        }
      }
    } catch (StatusException broken) {
      assertEquals(Status.Code.UNAVAILABLE, broken.getStatus().getCode(), broken::toString);
    } finally {
      stream.cancel("goes on at the next member", null);
    }
  }

  private BlockingClientCall<WatchRequest, WatchResponse> openWatch(Channel to) {
    var stream = WatchGrpc.newBlockingV2Stub(to).watch();
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(FIRST)
            .setRangeEnd(END)
            .setStartRevision(watchedRevision + 1);
    WatchResponse created = ask(stream, WatchRequest.newBuilder().setCreateRequest(create).build());
    if (created.getCanceled()) {
      throw Status.ABORTED.withDescription(created.getCancelReason()).asRuntimeException();
    }
    return stream;
  }

  /** Sends the first request of a stream, and returns its first response. */
  private static <Q, R> R ask(BlockingClientCall<Q, R> stream, Q request) {
    try {
      var _ = stream.write(request, FailoverClient.DEADLINE_SECONDS, TimeUnit.SECONDS);
      R response = stream.read(FailoverClient.DEADLINE_SECONDS, TimeUnit.SECONDS);
      if (response == null) {
        throw Status.UNAVAILABLE.withDescription("ended without a response").asRuntimeException();
      }
      return response;
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.DEADLINE_EXCEEDED.asRuntimeException();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Waits until every client has called every member. After that, no call is open that began
   * before, so no call meets two stops.
   */
  void awaitProgress() {
    List<Integer> goals = steps.stream().map(done -> done.get() + 1 + ports.size()).toList();
    for (int i = 0; i < goals.size(); i++) {
      int client = i;
      await("client " + client + " goes on", () -> steps.get(client).get() >= goals.get(client));
    }
  }

  private void await(String what, BooleanSupplier condition) {
    Await.until(what, () -> !failures.isEmpty() || condition.getAsBoolean());
    if (!failures.isEmpty()) {
      throw new AssertionError("a client has failed: " + failures, failures.peek());
    }
  }

  /** Stops the clients, and compares what they were told with the store of each member. */
  void finish(FailoverClient root) {
    Set<Write> early = Set.copyOf(acknowledged);
    long last = early.stream().mapToLong(Write::revision).max().orElseThrow();
    await("the watch reaches revision " + last, () -> watchedRevision >= last);
    close();
    assertEquals(List.of(), List.copyOf(failures));
    List<Write> events = List.copyOf(watched);
    assertEquals(
        events.stream().distinct().sorted(Comparator.comparingLong(Write::revision)).toList(),
        events);
    assertTrue(Set.copyOf(events).containsAll(early), "the watch has missed a write");
    for (int i = 0; i < ports.size(); i++) {
      checkStore(root, i);
    }
    System.out.println(
        acknowledged.size() + " puts, " + events.size() + " events, " + repeated + " repeated");
    assertTrue(repeated.get() > 0, "no client has met a member that was down");
  }

  private void checkStore(FailoverClient root, int member) {
    var all = RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).build();
    Map<ByteString, KeyValue> stored =
        read(root, member, all).stream().collect(Collectors.toMap(KeyValue::getKey, kv -> kv));
    stored.values().forEach(UpgradeLoad::checkValue);
    for (Write write : acknowledged) {
      KeyValue kept = stored.getOrDefault(write.key(), KeyValue.getDefaultInstance());
      // A put that was repeated may have been applied twice.
      assertTrue(
          kept.getCreateRevision() == write.revision() || kept.getModRevision() == write.revision(),
          () -> "n" + member + " has lost " + write + ": " + kept);
    }
    var leased = read(root, member, RangeRequest.newBuilder().setKey(LEASED).build());
    assertEquals(List.of(lease), leased.stream().map(KeyValue::getLease).toList());
  }

  private static List<KeyValue> read(FailoverClient root, int member, RangeRequest range) {
    return Await.answer(
            "a read", () -> root.callAt(member, to -> KVGrpc.newBlockingStub(to).range(range)))
        .getKvsList();
  }

  @Override
  public void close() {
    closed = true;
    Await.until("the clients end", () -> threads.stream().noneMatch(Thread::isAlive));
  }
}
