package io.metastore.app.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.metastore.app.grpc.stub.ElectionGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.LeaseGrpc;
import io.metastore.app.grpc.stub.LockGrpc;
import io.metastore.core.message.CampaignRequest;
import io.metastore.core.message.LeaderKey;
import io.metastore.core.message.LeaderRequest;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LockRequest;
import io.metastore.core.message.ProclaimRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.ResignRequest;
import io.metastore.core.message.UnlockRequest;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import io.metastore.testkit.storage.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Test that random contenders for locks and elections get the same responses as from etcd, and wait
 * exactly as long. {@code -Dmetastore.seed=...} repeats a run.
 *
 * <p>The place of a waiting call is never taken away from it: etcd 3.4.23 then grants the lock.
 */
@Order(0)
final class LockDifferentialIT {
  private static final long SEED = Seed.of("LockDifferentialIT");
  private static final int STEPS = Integer.getInteger("metastore.differential.lock.steps", 300);

  /** The keys of the last name are below the first one. */
  private static final List<String> NAMES = List.of("a", "b", "a/1");

  private static final int LEASES = 5;

  /** Number of kinds of steps. The last four of them release a lock. */
  private static final int KINDS = 13;

  private record Call(MethodDescriptor<?, ?> method, Message request) {}

  @TempDir(factory = MemoryFolder.class)
  private Path folder;

  private final Random random = new Random(SEED);
  // The calls that wait, by the keys of their places, which tell the lease of each.
  private final Map<String, Call> waiting = new TreeMap<>();

  @Test
  @DisplayName("89: locks and elections answer as in etcd")
  void everyAnswerToAContenderIsEtcds() throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    try (Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, SEED % 2 == 0 ? "memory" : "rocksdb");
        Contender theirs = new Contender(etcd.port());
        Contender ours = new Contender(node.port())) {
      compare(theirs, ours);
    }
  }

  @Test
  void everyAnswerInJsonIsEtcds() throws Exception {
    Installed.require(ReferenceEtcd.EXECUTABLE, "etcd-server");
    try (ClientLoop loop = new ClientLoop();
        Etcd etcd = ReferenceEtcd.start(folder);
        OurNode node = OurNode.start(folder, "memory");
        Contender theirs =
            new Contender(new GatewayChannel(etcd.port(), loop.group(), KnownDifference.OLD_ETCD));
        Contender ours = new Contender(new GatewayChannel(node.port(), loop.group(), false))) {
      compare(theirs, ours);
    }
  }

  private void compare(Contender theirs, Contender ours) throws Exception {
    System.out.println("LockDifferentialIT: seed " + SEED);
    int turns = 0;
    for (int step = 0; step < STEPS; step++) {
      String trace = "seed " + SEED + " step " + step + ": ";
      int kind = random.nextInt(KINDS);
      if (kind < 4) {
        contend(theirs, ours);
      } else if (kind == 4 && !waiting.isEmpty()) {
        String place = any(waiting.keySet());
        waiting.remove(place);
        theirs.giveUp(place);
        ours.giveUp(place);
      } else {
        Call call = call(kind, theirs.places());
        assertEquals(
            theirs.call(call.method(), call.request()),
            ours.call(call.method(), call.request()),
            () -> trace + call.request());
      }
      turns += turns(theirs, ours, trace);
    }
    assertTrue(turns > STEPS / 10, "only " + turns + " contenders had their turn");
  }

  private <T> T any(Iterable<T> items) {
    List<T> all = new ArrayList<>();
    items.forEach(all::add);
    return all.get(random.nextInt(all.size()));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void contend(Contender theirs, Contender ours) throws Exception {
    String name = any(NAMES);
    long lease = 1L + random.nextInt(LEASES);
    String place = name + "/" + lease;
    if (waiting.containsKey(place)) {
      return;
    }
    Message grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build();
    assertEquals(
        theirs.call(LeaseGrpc.getLeaseGrantMethod(), grant),
        ours.call(LeaseGrpc.getLeaseGrantMethod(), grant));
    Call call =
        random.nextBoolean()
            ? new Call(
                LockGrpc.getLockMethod(),
                LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build())
            : new Call(
                ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                    .setName(bytes(name))
                    .setLease(lease)
                    .setValue(bytes("v" + random.nextInt(3)))
                    .build());
    if (theirs.places().contains(place)) {
      // MetaStore writes the key of a repeated call again, so etcd gets that write as a put.
      PutRequest.Builder again = PutRequest.newBuilder().setKey(bytes(place)).setLease(lease);
      if (call.request() instanceof CampaignRequest campaign) {
        again.setValue(campaign.getValue());
      } else {
        again.setIgnoreValue(true);
      }
      var _ = theirs.call(KVGrpc.getPutMethod(), again.build());
    }
    waiting.put(place, call);
    theirs.contend(place, call.method(), call.request());
    ours.contend(place, call.method(), call.request());
  }

  /** Returns a call that does not wait and takes no place from a call that does. */
  private Call call(int kind, List<String> places) {
    String name = any(NAMES);
    long lease = 1L + random.nextInt(LEASES);
    String place = name + "/" + lease;
    boolean free = !waiting.containsKey(place);
    LeaderKey.Builder leader =
        LeaderKey.newBuilder()
            .setName(bytes(name))
            .setKey(bytes(place))
            .setRev(free ? 2 + random.nextInt(STEPS) : 1)
            .setLease(lease);
    boolean idle = waiting.keySet().stream().noneMatch(key -> key.endsWith("/" + lease));
    return switch (kind) {
      case 5 ->
          new Call(
              ElectionGrpc.getLeaderMethod(),
              LeaderRequest.newBuilder().setName(bytes(name)).build());
      case 6 ->
          new Call(
              ElectionGrpc.getProclaimMethod(),
              ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes("p")).build());
      case 7 ->
          free
              ? new Call(
                  ElectionGrpc.getResignMethod(),
                  ResignRequest.newBuilder().setLeader(leader).build())
              : new Call(ElectionGrpc.getResignMethod(), ResignRequest.getDefaultInstance());
      case 8 ->
          idle
              ? new Call(
                  LeaseGrpc.getLeaseRevokeMethod(),
                  LeaseRevokeRequest.newBuilder().setID(lease).build())
              : new Call(
                  KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(bytes("filler")).build());
      default -> {
        List<String> held = places.stream().filter(key -> !waiting.containsKey(key)).toList();
        yield new Call(
            LockGrpc.getUnlockMethod(),
            UnlockRequest.newBuilder().setKey(bytes(held.isEmpty() ? "none" : any(held))).build());
      }
    };
  }

  /** Checks the calls whose turn has come, and returns their number; all others must still wait. */
  private int turns(Contender theirs, Contender ours, String trace) throws Exception {
    List<String> places = theirs.places();
    assertEquals(places, ours.places(), trace);
    int turns = 0;
    for (String place : List.copyOf(waiting.keySet())) {
      String below = place.substring(0, place.lastIndexOf('/') + 1);
      String first = places.stream().filter(key -> key.startsWith(below)).findFirst().orElseThrow();
      if (first.equals(place)) {
        Message request = Objects.requireNonNull(waiting.remove(place)).request();
        assertEquals(theirs.turn(place, request), ours.turn(place, request), () -> trace + request);
        turns++;
      } else {
        assertTrue(ours.waits(place), () -> trace + place + " does not wait for " + first);
      }
    }
    return turns;
  }
}
