package io.metastore.raft.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ClusterProbeTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static RunningCluster ask(PeerResponse answer) throws IOException {
    try (PeerListener member =
        PeerListener.open(
            "test",
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            LocalPeer.unsecured(new Greeting(7, 1)),
            (from, kind, question) -> CompletableFuture.completedFuture(answer.toByteArray()))) {
      return new ClusterProbe(LocalPeer.unsecured(Greeting.STRANGER))
          .ask("127.0.0.1:" + member.address().getPort(), TIMEOUT);
    }
  }

  @Test
  void aMemberTellsItsClusterAndTheMembers() throws Exception {
    Member member = Member.newBuilder().setID(1).build();
    assertEquals(
        new RunningCluster(7, List.of(member), false),
        ask(PeerResponse.newBuilder().addMembers(member).build()));
  }

  @Test
  void anInterruptEndsAQuestionOnAPlatformThread() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    try (TaskScope scope = TaskScope.open("test");
        PeerListener silent =
            PeerListener.open(
                "test",
                List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                LocalPeer.unsecured(new Greeting(7, 1)),
                (from, kind, question) -> {
                  asked.countDown();
                  return new CompletableFuture<>();
                })) {
      ClusterProbe probe = new ClusterProbe(LocalPeer.unsecured(Greeting.STRANGER));
      scope.forkPlatform(
          "ask", () -> probe.ask("127.0.0.1:" + silent.address().getPort(), Duration.ofHours(1)));
      asked.await();
      scope.cancel();
      assertTrue(scope.awaitEnd(TIMEOUT));
    }
  }

  @Test
  void aJoinRequestTellsItsTokenOnlyToATrustedMemberThatNeedsIt() throws Exception {
    Enrolment node = Enrolment.newBuilder().setName("n2").setToken("secret").build();
    List<Enrolment> received = new CopyOnWriteArrayList<>();
    var refusal = PeerResponse.newBuilder().setRefusal("it has another cluster token").build();
    try (PeerListener previousRelease =
        PeerListener.open(
            "test",
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            LocalPeer.unsecured(new Greeting(7, 1)),
            (_, _, question) -> {
              received.add(PeerRequest.parseFrom(question).getEnrol());
              return CompletableFuture.completedFuture(refusal.toByteArray());
            })) {
      ClusterProbe probe = new ClusterProbe(LocalPeer.unsecured(Greeting.STRANGER));
      String address = "127.0.0.1:" + previousRelease.address().getPort();
      assertEquals(refusal, probe.requestJoin(address, node, false, TIMEOUT));
      Enrolment signed = received.getFirst();
      assertFalse(received.toString().contains("secret"));
      assertTrue(EnrolmentSignature.shows(signed, "secret"));
      assertFalse(EnrolmentSignature.shows(signed, "other"));
      assertFalse(EnrolmentSignature.shows(signed.toBuilder().setName("n3").build(), "secret"));

      assertEquals(refusal, probe.requestJoin(address, node, true, TIMEOUT));
      assertEquals(List.of(signed, signed, node), received);
    }
  }

  @Test
  void aMemberWithoutALeaderIsAskedAgainLater() {
    PeerResponse refusal =
        PeerResponse.newBuilder().setError(ErrorCode.LEADER_CHANGED.name()).build();
    assertThrows(IOException.class, () -> ask(refusal));
  }
}
