package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static io.metastore.raft.TestCluster.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.metastore.api.AutoCluster;
import io.metastore.api.file.FileTrees;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.auth.Identity;
import io.metastore.core.member.PeerKeyTable;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthDisableRequest;
import io.metastore.core.message.AuthUserChangePasswordRequest;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.KeyAnswer;
import io.metastore.core.message.KeyQuestion;
import io.metastore.core.message.KeyRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.lifecycle.ReadinessState.Need;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerAccess;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.RootPassword;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.TuningOptions;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.Keyring;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerKey;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.Secret;
import io.metastore.raft.transport.SerialConnection;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The key that members prove to each other while their clients need a credential. */
@Tag("faults")
final class PeerKeyIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir private Path temp;

  private static PeerKey key(Node node) {
    return ((RaftNode) node).replication.ratis().localPeer().key();
  }

  /** Waits until each running member requires the key, and all know that it has the key. */
  private static void awaitClosed(TestCluster cluster) throws Exception {
    for (Node node : cluster.nodes()) {
      until("a required key", () -> key(node).isRequired());
      long id = node.consensus().memberId();
      for (Node other : cluster.nodes()) {
        until(
            "a report of the key",
            () ->
                Nodes.views(other)
                    .query(view -> PeerKeyTable.holder(view, id))
                    .getFingerprint()
                    .equals(key(node).fingerprint()));
      }
    }
  }

  private TestCluster closedCluster(int members) throws Exception {
    TestCluster cluster = TestCluster.startForReplicas(temp, members);
    Nodes.put(cluster.node("n1"), "secret", "1");
    ClusterAuthIT.enable(cluster.node("n1"));
    awaitClosed(cluster);
    return cluster;
  }

  private static NodeOptions with(NodeOptions options, boolean guards, String... password) {
    var security =
        new PeerAccess(Optional.empty(), guards, new TestPassword(Stream.of(password).findAny()));
    return Nodes.with(options, options.member().withSecurity(security), options.maintenance());
  }

  private static NodeOptions with(
      NodeOptions options, ClusterOptions cluster, TuningOptions tuning) {
    return new NodeOptions(
        options.member(),
        options.engine(),
        cluster,
        tuning,
        options.maintenance(),
        options.serverVersion(),
        options.metrics());
  }

  private static NodeOptions rejoining(TestCluster cluster, String name) {
    NodeOptions options = cluster.joining(name, Set.of("n1", "n2"));
    return with(options, options.cluster().withEntry(ClusterEntry.JOIN), options.tuning());
  }

  private static void change(Node node, AuthCommand.Builder command) throws Exception {
    var _ = get(node.auth().change(Identity.TRUSTED, command.build(), Message.class, TIMEOUT));
  }

  /** Sets root's password, and restarts the members with the means to check it. */
  private static void setPassword(TestCluster cluster, List<String> names, String password)
      throws Exception {
    String hash = TestPassword.inCommand(password);
    change(
        cluster.node("n1"),
        AuthCommand.newBuilder()
            .setUserChangePassword(
                AuthUserChangePasswordRequest.newBuilder()
                    .setName("root")
                    .setHashedPassword(hash)));
    names.forEach(cluster::stop);
    for (String name : names) {
      cluster.adopt(name, Node.start(with(rejoining(cluster, name), false)));
    }
    cluster.awaitReady();
  }

  private static void loseDisk(TestCluster cluster, String name) throws IOException {
    cluster.stop(name);
    FileTrees.delete(cluster.data(name));
  }

  private static void assertServes(Node node) throws Exception {
    get(node.ready());
    assertEquals(List.of("secret"), Nodes.keys(node));
  }

  private static void assertRefused(NodeOptions options, String reason) {
    String message = assertThrows(StartException.class, () -> Node.start(options)).getMessage();
    assertTrue(String.valueOf(message).contains(reason), message);
  }

  private static SerialConnection as(Node pretended, TestCluster cluster, String callee) {
    var ids = new Greeting(pretended.consensus().clusterId(), pretended.consensus().memberId());
    PeerAddress address = PeerAddress.anyMemberAt(PeerUrls.address(cluster.peerUrl(callee)));
    return new SerialConnection(address, LocalPeer.unsecured(ids), TIMEOUT, TIMEOUT);
  }

  @Test
  void aConnectionWithTheIdOfAMemberGetsNoAnswerOnceAuthenticationIsOn() throws Exception {
    byte[] question =
        PeerRequest.newBuilder()
            .setSnapshotBegin(PeerNothing.getDefaultInstance())
            .setEngine("memory")
            .build()
            .toByteArray();
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3);
        SerialConnection earlier = as(cluster.node("n2"), cluster, "n1")) {
      assertEquals(Long.BYTES, earlier.ask(RequestKind.TERM, new byte[0]).length);
      ClusterAuthIT.enable(cluster.node("n1"));
      awaitClosed(cluster);
      assertThrows(IOException.class, () -> earlier.ask(RequestKind.QUESTION, question));
      for (RequestKind kind : List.of(RequestKind.QUESTION, RequestKind.TERM, RequestKind.VOTE)) {
        try (SerialConnection later = as(cluster.node("n2"), cluster, "n1")) {
          IOException refusal = assertThrows(IOException.class, () -> later.ask(kind, question));
          assertTrue(
              String.valueOf(refusal.getMessage()).contains("need a credential"),
              refusal::toString);
        }
      }
    }
  }

  @Test
  void turningAuthenticationOnEndsNoConnectionAndNoTerm() throws Exception {
    try (TestCluster cluster = TestCluster.startWithLastingLeader(temp, "memory", 3)) {
      cluster.awaitPublished();
      RaftNode follower = (RaftNode) cluster.node(cluster.follower());
      var peers = follower.replication.ratis().peers();
      until("the calls of both others", () -> peers.connectedSince().size() == 2);
      var connections = peers.connectedSince();
      long term = follower.consensus().term();
      ClusterAuthIT.enable(follower);
      while (!cluster.nodes().stream().allMatch(node -> key(node).isRequired())) {
        get(Nodes.putAsync(follower, "during", "1"));
      }
      get(Nodes.putAsync(follower, "after", "1"));
      assertEquals(term, follower.consensus().term());
      assertEquals(connections, peers.connectedSince());
    }
  }

  @Test
  @SuppressWarnings("try") // The port is only kept open.
  void aProcessAtTheAddressOfAStoppedMemberIsSentNothing() throws Exception {
    try (TestCluster cluster = closedCluster(3)) {
      Node stopped = cluster.node("n3");
      var ids = new Greeting(stopped.consensus().clusterId(), stopped.consensus().memberId());
      cluster.stop("n3");
      List<RequestKind> received = new CopyOnWriteArrayList<>();
      LocalPeer stranger = LocalPeer.unsecured(ids);
      var socket =
          new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.listenPort("n3"));
      try (PeerListener port =
          PeerListener.open(
              "stranger",
              List.of(socket),
              stranger,
              (from, kind, body) -> {
                received.add(kind);
                throw new IOException("a stranger");
              })) {
        until(
            "a call of a member",
            () -> stranger.key().demander().isPresent() || !received.isEmpty());
        Nodes.put(cluster.node("n1"), "later", "1");
      }
      assertEquals(List.of(), received);
    }
  }

  @Test
  void aLostDiskAndAReplicaNeedThePresentPasswordOfRoot() throws Exception {
    try (TestCluster cluster = closedCluster(3)) {
      setPassword(cluster, NAMES, "new");
      loseDisk(cluster, "n3");
      cluster.leader();
      assertRefused(rejoining(cluster, "n3"), "need a credential");
      assertRefused(with(rejoining(cluster, "n3"), true, "old"), "present password of root");
      assertRefused(cluster.replica("r1"), "need a credential");
      assertServes(cluster.adopt("n3", Node.start(with(rejoining(cluster, "n3"), true, "new"))));
      assertServes(cluster.adopt("r1", Node.start(with(cluster.replica("r1"), true, "new"))));
      awaitClosed(cluster);
    }
  }

  @Test
  void theHashOfThePasswordIsNoCredential() throws Exception {
    try (TestCluster cluster = closedCluster(3)) {
      setPassword(cluster, NAMES, "new");
      loseDisk(cluster, "n3");
      cluster.leader();
      RootPassword fromBackup =
          new RootPassword() {
            @Override
            public Optional<String> own() {
              return Optional.of("unknown");
            }

            @Override
            public Optional<byte[]> hash(String password, byte[] salt) {
              return Optional.of(TestPassword.stored("new"));
            }
          };
      NodeOptions options = rejoining(cluster, "n3");
      var member =
          options.member().withSecurity(new PeerAccess(Optional.empty(), true, fromBackup));
      assertRefused(Nodes.with(options, member, options.maintenance()), "present password of root");
    }
  }

  @Test
  void aLostDiskOfTwoMembersReturnsWithoutALeader() throws Exception {
    try (TestCluster cluster = closedCluster(2)) {
      setPassword(cluster, List.of("n1", "n2"), "pw");
      loseDisk(cluster, "n2");
      until("no leader", () -> !cluster.node("n1").consensus().hasLeader());
      assertServes(
          cluster.adopt("n2", Node.start(with(cluster.joining("n2", Set.of("n1")), true, "pw"))));
    }
  }

  @Test
  void aMemberWithoutALeaderTakesAPasswordOnlyFromAVoter() throws Exception {
    try (TestCluster cluster = closedCluster(2)) {
      setPassword(cluster, List.of("n1", "n2"), "old");
      MemberOptions outsider = with(cluster.replica("r1"), true, "old").member();
      cluster.stop("n2");
      // The others of a larger cluster might replace the password now.
      until("no leader", () -> !cluster.node("n1").consensus().hasLeader());
      LocalPeer asker = LocalPeer.unsecured(Greeting.STRANGER);
      asker.keys().setMember(outsider, () -> true);
      assertGetsNoKey(asker, cluster, "only a voter may use the password");
    }
  }

  /** Opens the port of a stranger that answers each request for the key. */
  private static PeerListener stranger(int port, LocalPeer end, Keyring.Issuer answers)
      throws IOException {
    end.keys().setIssuer(answers);
    return PeerListener.open(
        "stranger",
        List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
        end,
        (_, _, _) -> CompletableFuture.failedFuture(new IOException("a stranger")));
  }

  @Test
  void aNodeWithACredentialTakesNoUnsealedKey() throws Exception {
    KeyAnswer forged = KeyAnswer.newBuilder().setRequired(true).setKey(Secret.random()).build();
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1);
        PeerListener port =
            stranger(
                0,
                LocalPeer.unsecured(new Greeting(7, 1)),
                (_, _) -> CompletableFuture.completedFuture(forged.toBuilder()))) {
      LocalPeer instance = LocalPeer.unsecured(Greeting.STRANGER);
      instance.keys().setToken("token");
      LocalPeer server = LocalPeer.unsecured(Greeting.STRANGER);
      server.keys().setMember(with(cluster.replica("r1"), true, "pw").member(), () -> true);
      PeerAddress address = PeerAddress.anyMemberAt("127.0.0.1:" + port.address().getPort());
      for (LocalPeer asker : List.of(instance, server)) {
        PeerKey key = asker.keys().of(7);
        assertThrows(
            IOException.class, () -> asker.keys().fetch().fromDemander(asker, key, address));
        assertEquals(Optional.empty(), key.held());
      }
    }
  }

  /** Sends a request for the key as it is, and returns the answer. */
  private static KeyAnswer send(KeyRequest.Builder request, String member) throws IOException {
    LocalPeer own = LocalPeer.unsecured(Greeting.STRANGER);
    try (var connection =
        new SerialConnection(PeerAddress.anyMemberAt(member), own, TIMEOUT, TIMEOUT)) {
      var question = KeyQuestion.newBuilder().setRequest(request).build();
      return KeyAnswer.parseFrom(connection.ask(RequestKind.KEY, question.toByteArray()));
    }
  }

  @Test
  void aProcessAtAVotersAddressGetsNoKeyForARequestThatItPassesOn() throws Exception {
    try (TestCluster cluster = closedCluster(2)) {
      setPassword(cluster, List.of("n1", "n2"), "pw");
      MemberOptions n2 = with(rejoining(cluster, "n2"), true, "pw").member();
      cluster.stop("n2");
      until("no leader", () -> !cluster.node("n1").consensus().hasLeader());
      // The process at the address takes what is delivered there, but has no password.
      LocalPeer thief = LocalPeer.unsecured(Greeting.STRANGER);
      thief.keys().setMember(n2.withSecurity(new PeerAccess(Optional.empty())), () -> true);
      thief.routes().advertise(n2.advertisePeerUrls());
      String n1 = PeerUrls.address(cluster.peerUrl("n1"));
      Secret hash = new Secret(ByteString.copyFrom(TestPassword.stored("pw")));
      Keyring.Issuer addsSealedPassword =
          (request, _) -> {
            ByteString sealed =
                hash.seal("credential", request.getNonce(), ByteString.copyFromUtf8("pw"));
            try {
              return CompletableFuture.completedFuture(
                  send(request.toBuilder().setSealedPassword(sealed), n1).toBuilder());
            } catch (IOException e) {
              return CompletableFuture.failedFuture(e);
            }
          };
      try (PeerListener relay =
          stranger(0, LocalPeer.unsecured(new Greeting(7, 1)), addsSealedPassword)) {
        PeerAddress address = PeerAddress.anyMemberAt("127.0.0.1:" + relay.address().getPort());
        var none =
            assertThrows(IOException.class, () -> thief.keys().fetch().from(thief, address, false));
        assertTrue(none.toString().contains("has sent no peer key"), none::toString);
      }
    }
  }

  @Test
  void aProcessAtTheAddressOfAnInstanceThatHasMissedTheKeyNeedsTheToken() throws Exception {
    try (Instances all = new Instances(temp)) {
      all.start("a", "b", "c");
      all.awaitMembers(3, 0);
      long lost = all.node("c").consensus().memberId();
      all.crash(List.of("c"));
      until(
          "a leader",
          () -> Stream.of("a", "b").anyMatch(name -> all.node(name).consensus().isLeader()));
      ClusterAuthIT.enable(all.node("a"));
      until("a required key", () -> key(all.node("a")).isRequired());
      String a =
          PeerUrls.address(all.node("a").replication.ratis().localPeer().routes().advertised());
      KeyAnswer answer = send(KeyRequest.newBuilder().setNonce(Secret.random()).setMember(lost), a);
      assertFalse(answer.getListen(), answer::toString);
    }
  }

  @Test
  void theOnlyVoterKeepsTheKeyThatItsReplicaHas() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      Nodes.put(cluster.node("n1"), "secret", "1");
      Node replica = cluster.adopt("r1", Node.start(cluster.replica("r1")));
      assertServes(replica);
      ClusterAuthIT.enable(cluster.node("n1"));
      awaitClosed(cluster);
      cluster.stop("n1");
      Path file = cluster.data("n1").resolve("peer-key");
      Files.delete(file);
      Nodes.put(cluster.start("n1"), "meanwhile", "1");
      long id = cluster.node("n1").consensus().memberId();
      PublishedViews views = Nodes.views(cluster.node("n1"));
      until(
          "the report of the loss",
          () -> views.query(view -> PeerKeyTable.holder(view, id)).getFingerprint().isEmpty());

      cluster.stop("n1");
      Files.deleteIfExists(file);
      Files.copy(cluster.data("r1").resolve("peer-key"), file);
      cluster.start("n1");
      awaitClosed(cluster);
      assertEquals(List.of("meanwhile", "secret"), Nodes.keys(replica));
    }
  }

  @Test
  void anAddedMemberIsAdmittedOnce() throws Exception {
    try (TestCluster cluster = closedCluster(1)) {
      var add = MemberAddRequest.newBuilder().addPeerURLs(cluster.reserve("n2").toString());
      var _ = get(cluster.node("n1").cluster().memberAdd(add.setIsLearner(true).build(), TIMEOUT));
      assertServes(cluster.join("n2"));
      awaitClosed(cluster);
      cluster.stop("n2");
      assertServes(cluster.join("n2"));
      loseDisk(cluster, "n2");
      assertRefused(rejoining(cluster, "n2"), "`member add`, after `member remove`");
    }
  }

  @Test
  void aMemberThatHasMissedTheKeyCompletesAQuorum() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      Nodes.put(cluster.node("n1"), "secret", "1");
      cluster.stop("n3");
      cluster.leader();
      ClusterAuthIT.enable(cluster.node("n1"));
      awaitClosed(cluster);
      cluster.stop("n1");
      cluster.stop("n2");
      cluster.start("n2");
      assertServes(cluster.start("n3"));
      awaitClosed(cluster);
    }
  }

  @Test
  void aLostDiskNeedsACredentialEvenIfItsMemberHasMissedTheKey() throws Exception {
    try (TestCluster cluster = TestCluster.start(temp, "memory", 3)) {
      cluster.awaitPublished();
      Node lost = cluster.node("n3");
      loseDisk(cluster, "n3");
      cluster.leader();
      ClusterAuthIT.enable(cluster.node("n1"));
      awaitClosed(cluster);
      assertRefused(rejoining(cluster, "n3"), "need a credential");

      // A founder derives its id from its options.
      RaftNode founder = (RaftNode) cluster.start("n3");
      assertEquals(lost.consensus().memberId(), founder.consensus().memberId());
      assertGetsNoKey(founder.replication.ratis().localPeer(), cluster, "need a credential");
    }
  }

  /** Asks n1 for the key, and expects none. */
  private static void assertGetsNoKey(LocalPeer asker, TestCluster cluster, String reason) {
    PeerAddress n1 = PeerAddress.anyMemberAt(PeerUrls.address(cluster.peerUrl("n1")));
    IOException none =
        assertThrows(IOException.class, () -> asker.keys().fetch().from(asker, n1, false));
    assertTrue(String.valueOf(none.getMessage()).contains(reason), none::toString);
  }

  @Test
  void aRestartedMemberWaitsForALeaderBeforeItTrustsItsStore() throws Exception {
    try (TestCluster cluster = closedCluster(3)) {
      change(
          cluster.node("n1"),
          AuthCommand.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()));
      // The others might turn authentication on again while n1 is down.
      NAMES.forEach(cluster::stop);
      NodeOptions usual = Nodes.withRequestTimeout(rejoining(cluster, "n1"), Duration.ofHours(1));
      var patient = OptionVariants.elections(TestCluster.HEARTBEAT, Duration.ofSeconds(50));
      RaftNode n1 =
          (RaftNode) cluster.adopt("n1", Node.start(with(usual, usual.cluster(), patient)));
      until("a readable store", () -> n1.replication.readiness().allows(Need.SERIALIZABLE_READ));
      assertGetsNoKey(LocalPeer.unsecured(Greeting.STRANGER), cluster, "has not caught up");
    }
  }

  @Test
  void noNodeAddsItselfBeforeTheKeyIsRequired() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 1)) {
      NodeOptions options = with(cluster.joining("n1", Set.of()), true);
      cluster.stop("n1");
      // The member cannot store a key, so it stays at that step.
      Files.createDirectories(cluster.data("n1").resolve("peer-key/obstacle"));
      NodeOptions founder = with(options, cluster.founding(), options.tuning());
      get(cluster.adopt("n1", Node.start(founder)).ready());
      Enrolment.Builder replica =
          Enrolment.newBuilder()
              .setName("r1")
              .setReplica(true)
              .setToken(cluster.founding().token())
              .addPeerUrls(cluster.reserve("r1").toString());
      PeerResponse answer =
          new ClusterProbe(LocalPeer.unsecured(Greeting.STRANGER))
              .send(
                  PeerUrls.address(cluster.peerUrl("n1")),
                  PeerRequest.newBuilder().setEnrol(replica),
                  TIMEOUT);
      assertTrue(answer.getObstacle().contains("no peer key yet"), answer::toString);
    }
  }

  @Test
  void anEmptyFirstFounderBeginsNoSecondCluster() throws Exception {
    try (TestCluster cluster = closedCluster(1)) {
      var add = MemberAddRequest.newBuilder().addPeerURLs(cluster.reserve("n2").toString());
      var _ = get(cluster.node("n1").cluster().memberAdd(add.build(), TIMEOUT));
      assertServes(cluster.join("n2"));
      awaitClosed(cluster);
      loseDisk(cluster, "n1");
      Node empty = cluster.startAsFounderOf("n1", Set.of("n1"));
      until("a call of the other member", () -> key(empty).demander().isPresent());
      assertFalse(empty.awaitReady(Duration.ofSeconds(3)));
    }
  }

  @Test
  void aDemandForClientCertificatesClosesAllMembers() throws Exception {
    try (TestCluster cluster = TestCluster.startForReplicas(temp, 2)) {
      cluster.stop("n2");
      cluster.adopt("n2", Node.start(with(rejoining(cluster, "n2"), true)));
      awaitClosed(cluster);
      assertRefused(cluster.replica("r1"), "need a credential");
    }
  }

  @Test
  void withAuthenticationOffAgainAnyNodeMayJoin() throws Exception {
    try (TestCluster cluster = closedCluster(1)) {
      change(
          cluster.node("n1"),
          AuthCommand.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()));
      assertServes(cluster.startReplica("r1"));
    }
  }

  @Test
  void theOnlyVoterReplacesALostKeyAndStaysClosed() throws Exception {
    try (TestCluster cluster = closedCluster(1)) {
      ByteString first = key(cluster.node("n1")).fingerprint();
      cluster.stop("n1");
      Files.delete(cluster.data("n1").resolve("peer-key"));
      assertTrue(key(cluster.start("n1")).isClosed());
      awaitClosed(cluster);
      assertFalse(first.equals(key(cluster.node("n1")).fingerprint()));
    }
  }

  @Test
  void instancesNeedTheTokenOfAutomaticMembership() throws Exception {
    try (Instances all = new Instances(temp)) {
      all.start("a", "b", "c");
      all.awaitMembers(3, 0);
      all.store("a").put("secret", "1");
      ClusterAuthIT.enable(all.node("a"));
      for (String name : all.names()) {
        until("a required key", () -> key(all.node(name)).isRequired());
      }
      AutoCluster other =
          AutoCluster.of("other", all.settings.addresses()).withStartTimeout(Duration.ofSeconds(3));
      var refusal = assertThrows(RuntimeException.class, () -> all.open("stranger", other));
      assertTrue(String.valueOf(refusal.getMessage()).contains("token"), refusal::toString);

      all.crash(List.of("c"));
      FileTrees.delete(temp.resolve("c"));
      all.start("c", "d");
      for (String name : List.of("c", "d")) {
        assertTrue(Await.answer("a read", () -> all.store(name).get("secret")).isPresent());
        assertEquals(key(all.node("a")).fingerprint(), key(all.node(name)).fingerprint());
      }
    }
  }

  @Test
  void neitherTheLogNorTheStoreHasTheKey() throws Exception {
    try (TestCluster cluster = closedCluster(1)) {
      PeerKey key = key(cluster.node("n1"));
      String secret =
          key.held().orElseThrow().secret().bytes().toString(StandardCharsets.ISO_8859_1);
      String fingerprint = key.fingerprint().toString(StandardCharsets.ISO_8859_1);
      cluster.stop("n1");
      StringBuilder all = new StringBuilder();
      try (Stream<Path> files = Files.walk(cluster.data("n1"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
      }
      assertTrue(all.indexOf(fingerprint) >= 0);
      assertEquals(-1, all.indexOf(secret));
    }
  }
}
