package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.ServerProcess;
import io.metastore.app.ServerProcesses;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.WatchGrpc;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.support.Incompressible;
import io.metastore.support.history.Action;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that members at the smallest memory limit do not fill their heap with what they cannot pass
 * on yet, and that they continue afterwards.
 */
@Tag("loads")
final class BacklogIT {
  private static final ByteString VALUE = ByteString.copyFrom(Incompressible.bytes(1_000_000));

  /** More than the heap. */
  private static final int MANY = 170;

  private static final int AT_ONCE = 10;

  /** Member with its own disks and client. */
  private record Member(Path data, DiskShim disk, ServerProcess process, MemberClient client) {
    static Member launch(ServerProcesses cluster, String name) throws Exception {
      DiskShim disk = DiskShim.build(cluster.folder(name).resolve("shim"));
      Map<String, String> environment = new HashMap<>(disk.environment());
      environment.put("METASTORE_REQUEST_TIMEOUT", "60000");
      // While the disks stall, an election because of a busy machine could not end.
      ServerProcess process =
          cluster.launch(name, environment, "--election-timeout=5000", "--memory-limit=384MiB");
      return new Member(cluster.data(name), disk, process, MemberClient.of(process.clientPort()));
    }

    boolean leads() {
      return client.leadership().filter(known -> known.self() == known.leader()).isPresent();
    }

    String log() {
      try {
        return process.errors();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Returns a connection whose client takes little that it has not asked for. */
    ManagedChannel connect() {
      return NettyChannelBuilder.forAddress("127.0.0.1", process.clientPort())
          .usePlaintext()
          .flowControlWindow(1 << 16)
          .build();
    }
  }

  @TempDir private static Path folder;

  private static final List<Member> MEMBERS = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    Optional<String> impossible = DiskShim.impossible();
    assumeTrue(impossible.isEmpty(), () -> impossible.orElse(""));
    ServerProcesses cluster = ServerProcesses.plan(folder, ServerProcesses.THREE);
    for (String name : cluster.names()) {
      MEMBERS.add(Member.launch(cluster, name));
    }
    await("all serve", () -> MEMBERS.stream().allMatch(member -> member.client().serves()));
  }

  @AfterAll
  static void stop() {
    for (Member member : MEMBERS) {
      member.client().close();
      member.process().close();
    }
  }

  /** Waits for a condition. Fails at once if a member has ended. */
  private static void await(String what, BooleanSupplier condition) {
    Await.until(
        what,
        () -> {
          MEMBERS.forEach(member -> assertTrue(member.process().isAlive(), member::toString));
          return condition.getAsBoolean();
        });
  }

  private static Member leader() {
    return Await.answer("one member leads", () -> first(Member::leads));
  }

  private static Member first(Predicate<Member> wanted) {
    return MEMBERS.stream().filter(wanted).findFirst().orElseThrow();
  }

  private static List<ListenableFuture<PutResponse>> putLarge(ManagedChannel channel, int count) {
    List<ListenableFuture<PutResponse>> answers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      answers.add(
          KVGrpc.newFutureStub(channel)
              .withDeadlineAfter(300, TimeUnit.SECONDS)
              .put(
                  PutRequest.newBuilder()
                      .setKey(ByteString.copyFromUtf8("large/" + i))
                      .setValue(VALUE)
                      .build()));
    }
    return answers;
  }

  private static void putMoreThanTheHeap(Member to) {
    ManagedChannel channel = to.connect();
    try {
      for (int done = 0; done < MANY; done += AT_ONCE) {
        List<ListenableFuture<PutResponse>> answers = putLarge(channel, AT_ONCE);
        await("writes continue", () -> answers.stream().allMatch(Future::isDone));
        assertTrue(
            answers.stream().allMatch(a -> a.state() == Future.State.SUCCESS), "all written");
      }
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aFollowerWhoseStoreStallsHasTheLogOnItsDisk() throws IOException {
    Member leader = leader();
    Member slow = first(member -> !member.equals(leader));
    slow.disk().stall(slow.data().resolve("store").toString());
    putMoreThanTheHeap(leader);
    await("reads do not wait for the disk", () -> slow.client().servesSerializable());
    slow.disk().release();
    await("the follower has applied the log", () -> slow.client().serves());
  }

  @Test
  void writesThatWaitAreRefusedButNoReadsAndRenewals() throws IOException {
    Member leader = leader();
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
    long lease = Await.answer("a lease", () -> leader.client().leases().leaseGrant(grant)).getID();
    // A majority acknowledges it. A member that stalls without it cannot answer linearizable reads.
    await("all have the lease", () -> MEMBERS.stream().allMatch(m -> m.client().serves()));
    // Nothing can be committed, but the followers still answer heartbeats.
    for (Member member : MEMBERS) {
      if (!member.equals(leader)) {
        member.disk().stall(member.data().resolve("log").toString());
      }
    }
    List<ManagedChannel> channels = MEMBERS.stream().map(Member::connect).toList();
    try {
      for (ManagedChannel channel : channels) {
        List<ListenableFuture<PutResponse>> answers = putLarge(channel, 6 * AT_ONCE);
        await("writes are refused", () -> answers.stream().anyMatch(BacklogIT::isRefused));
      }
      for (Member member : MEMBERS) {
        await(member + " serves", () -> member.client().serves());
        await(member + " renews a lease", () -> member.client().renews(lease));
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
      for (Member member : MEMBERS) {
        member.disk().release();
      }
    }
    await(
        "writes are accepted",
        () ->
            MEMBERS.stream()
                .allMatch(
                    member -> member.client().run("after", new Action.Put("1")).isAcknowledged()));
  }

  private static boolean isRefused(ListenableFuture<PutResponse> answer) {
    return answer.state() == Future.State.FAILED
        && String.valueOf(answer.exceptionNow().getMessage())
            .contains("etcdserver: too many requests");
  }

  @Test
  void streamsThatTakeNoEventsAreEnded() {
    Member member = leader();
    ManagedChannel idle = member.connect();
    ManagedChannel channel = member.connect();
    List<ClientCall<?, ?>> calls = new ArrayList<>();
    try {
      for (int i = 0; i < MANY; i++) {
        ClientCall<WatchRequest, WatchResponse> call =
            idle.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        calls.add(call);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder().setKey(MemberClient.bytes("large/0")))
                .build());
        // Requests no message, so that the events stay in the server.
      }
      await(
          "a stream is ended",
          () -> {
            ListenableFuture<PutResponse> answer = putLarge(channel, 1).getFirst();
            await("writes continue", answer::isDone);
            return member.log().contains("did not read the response in time");
          });
    } finally {
      calls.forEach(call -> call.cancel("the test ends", null));
      idle.shutdownNow();
      channel.shutdownNow();
    }
    await("reads are served", () -> member.client().serves());
  }
}
