package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.support.TestThread;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restart of all members of a cluster, one after the other, as for an update. The next one follows
 * when the last one says that it is ready. {@code -Dmetastore.it.restarts=20} does it 20 times.
 */
@Tag("loads")
final class RollingRestartIT {
  private static final int ROUNDS = Integer.getInteger("metastore.it.restarts", 1);
  private static final int MEMBERS = 5;
  private static final int CLIENTS = 5;
  private static final String PREFIX = "client";
  private static final int DEADLINE_SECONDS = 10;

  private final ServerProcesses members;

  RollingRestartIT(@TempDir Path temp) {
    members =
        ServerProcesses.plan(
            temp, IntStream.range(0, MEMBERS).mapToObj(RollingRestartIT::name).toList());
  }

  @AfterEach
  void stopAll() {
    members.close();
  }

  /** Returns the name of a member. The numbers wrap around. */
  private static String name(int member) {
    return "n" + member % MEMBERS;
  }

  /** Client of one member, which goes to the next one when a call fails, and repeats it once. */
  private final class Client {
    private final int number;
    private final Queue<String> failures;
    private final AtomicInteger repeated;
    private int member;
    private ManagedChannel channel;
    private int written;

    Client(int number, Queue<String> failures, AtomicInteger repeated) {
      this.number = number;
      this.failures = failures;
      this.repeated = repeated;
      this.member = number;
      this.channel = connect();
    }

    private ManagedChannel connect() {
      return NettyChannelBuilder.forAddress("127.0.0.1", members.clientPort(name(member)))
          .usePlaintext()
          .build();
    }

    private <T> T call(Function<KVGrpc.KVBlockingStub, T> call) {
      try {
        return call.apply(stub());
      } catch (StatusRuntimeException first) {
        repeated.incrementAndGet();
        channel.shutdownNow();
        member++;
        channel = connect();
        try {
          return call.apply(stub());
        } catch (StatusRuntimeException second) {
          failures.add(first.getStatus() + ", then " + second.getStatus());
          throw second;
        }
      }
    }

    private KVGrpc.KVBlockingStub stub() {
      return KVGrpc.newBlockingStub(channel).withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    }

    void run(CountDownLatch stop) {
      try {
        while (stop.getCount() > 0) {
          BackgroundLoad.pause();
          ByteString key = ByteString.copyFromUtf8(PREFIX + number + "/" + written);
          var put = PutRequest.newBuilder().setKey(key).setValue(key).build();
          var _ = call(kv -> kv.put(put));
          written++;
          var get = RangeRequest.newBuilder().setKey(key).build();
          if (call(kv -> kv.range(get)).getCount() != 1) {
            failures.add(key.toStringUtf8() + " is not there");
          }
        }
      } catch (StatusRuntimeException e) {
        // The failure was recorded.
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @Test
  void noCallFailsThatIsRepeatedOnce() throws Exception {
    for (String name : members.names()) {
      members.launch(name);
    }
    members.names().forEach(members::awaitReady);
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    AtomicInteger repeated = new AtomicInteger();
    CountDownLatch stop = new CountDownLatch(1);
    List<Client> clients = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      Client client = new Client(i, failures, repeated);
      clients.add(client);
      threads.add(TestThread.start(() -> client.run(stop)));
    }
    for (int i = 0; i < ROUNDS * MEMBERS && failures.isEmpty(); i++) {
      members.stop(name(i));
      members.launch(name(i));
      members.awaitReady(name(i));
    }
    stop.countDown();
    for (Thread thread : threads) {
      thread.join();
    }
    int written = clients.stream().mapToInt(client -> client.written).sum();
    System.out.println(written + " puts, " + repeated + " calls repeated");
    assertEquals(List.of(), List.copyOf(failures));
    // Each member had clients when it stopped.
    assertTrue(repeated.get() >= MEMBERS, () -> repeated + " calls repeated");
    try (TestClient client = TestClient.of(members.process(name(0)))) {
      assertEquals(written, client.values(PREFIX).size());
    }
  }
}
