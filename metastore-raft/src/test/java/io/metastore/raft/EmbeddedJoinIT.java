package io.metastore.raft;

import static io.metastore.raft.EmbeddedMembers.TOKEN;
import static io.metastore.raft.EmbeddedMembers.assertOpenRefused;
import static io.metastore.raft.EmbeddedMembers.awaitVoters;
import static io.metastore.raft.EmbeddedMembers.awaitWritten;
import static io.metastore.raft.EmbeddedMembers.write;
import static io.metastore.raft.Nodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.AccessControl;
import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.TlsSource;
import io.metastore.core.message.Enrolment;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.VersionSupport;
import io.metastore.core.task.TaskScope;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.transport.Greeting;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerListener;
import io.metastore.raft.transport.RequestHandler;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Embedded members that join by the peer URL of another member, and those that must not. */
class EmbeddedJoinIT {
  @TempDir private Path temp;

  private static InetSocketAddress socket(URI url) {
    return new InetSocketAddress(url.getHost(), url.getPort());
  }

  private static EmbeddedSetup listeningAt(URI elsewhere, EmbeddedSetup member) {
    return member.withPeerListen(socket(elsewhere));
  }

  private static void enableAuthentication(Metastore store) {
    AccessControl access = store.admin().access();
    access.addUserWithoutPassword("root");
    access.grantRole("root", "root");
    access.enable();
  }

  private TlsSource.Pem certificates(String folder) throws IOException {
    TrialCertificates made =
        TrialCertificates.create(Files.createDirectory(temp.resolve(folder)), "client");
    return new TlsSource.Pem(
        made.member().certificate(), made.member().key(), "", Optional.of(made.authority()));
  }

  @Test
  void nodesThatCannotRunLeaveNoLearnerAndOthersJoinAtOnce() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Metastore a = members.open(members.founder("a", "a"));
      write(a);
      EmbeddedSetup lost = members.joiner("lost", members.url("a"));
      members.assertRefused("cannot reach this member", listeningAt(members.url("other"), lost));
      assertOpenRefused(
          "is a file", members.options(lost).withDirectory(Files.createFile(temp.resolve("file"))));
      members.assertRefused("its own peer URL", members.joiner("lost", members.url("lost")));
      assertEquals(1, a.admin().members().size());

      try (TaskScope joins = TaskScope.open("joins")) {
        for (String name : List.of("b", "c")) {
          joins.fork(
              name, () -> awaitWritten(members.open(members.joiner(name, members.url("a")))));
        }
        joins.join();
      }
      awaitVoters(a, 3);

      EmbeddedSetup second =
          listeningAt(members.url("other"), members.joiner("b", members.url("a")));
      assertOpenRefused(
          "a member already runs", members.options(second).withDirectory(temp.resolve("second")));
      TestCluster.until(
          "a refusal by the cluster",
          () -> enrol(members.url("a"), second).getRefusal().contains("b already runs"));
    }
  }

  /** Asks for a place like a node that cannot reach its own peer URL. */
  private static PeerResponse enrol(URI at, EmbeddedSetup member) {
    Enrolment.Builder node =
        Enrolment.newBuilder()
            .setName(member.options().name())
            .setToken(TOKEN)
            .addPeerUrls(member.options().peerUrl().toString());
    try (SerialConnection connection =
        new SerialConnection(
            PeerAddress.anyMemberAt(at.getAuthority()),
            LocalPeer.unsecured(Greeting.STRANGER),
            TIMEOUT,
            TIMEOUT)) {
      byte[] request =
          PeerRequest.newBuilder()
              .setEnrol(node)
              .setSupport(ClusterVersion.support(ClusterVersion.NEWEST.record()))
              .build()
              .toByteArray();
      return PeerResponse.parseFrom(connection.ask(RequestKind.QUESTION, request));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void withAuthenticationTheTokenAloneAddsNoMember() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Metastore a = members.open(members.founder("a", "a"));
      enableAuthentication(a);
      EmbeddedSetup b = members.joiner("b", members.url("a"));
      members.assertRefused("need a credential", b);

      var _ = a.admin().addLearner(List.of(b.options().peerUrl()));
      awaitVoters(members.open(b), 2);
    }
  }

  @Test
  void withTlsATrustedCertificateAddsAMemberAlsoWithAuthentication() throws Exception {
    TlsSource.Pem trusted = certificates("trusted");
    TlsSource.Pem foreign = certificates("foreign");
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "https")) {
      Metastore a = members.open(members.founder("a", "a").withTls(trusted));
      enableAuthentication(a);
      EmbeddedSetup b = members.joiner("b", members.url("a"));
      members.assertRefused(
          "cannot join",
          b.withTls(
              TlsSource.ofPem(
                  foreign.certificate(), foreign.key(), trusted.authorities().orElseThrow())));
      assertEquals(1, a.admin().members().size());

      awaitVoters(members.open(b.withTls(trusted)), 2);
    }
  }

  @Test
  void aServerTakesOnlyAMemberThatWasAdded() throws Exception {
    try (TestCluster servers = TestCluster.start(temp, "memory", 1);
        EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      servers.awaitPublished();
      EmbeddedSetup b = members.joiner("b", servers.peerUrl("n1"));
      members.assertRefused("it is a server", b);

      var _ = ClusterMembersIT.add(servers.node("n1"), b.options().peerUrl(), true);
      awaitVoters(members.open(b), 2);
    }
  }

  @Test
  @SuppressWarnings("try") // The port is only kept open.
  void aNewMemberWaitsForAStartingOneAndRefusesAnOldRelease() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      // A member names its versions only when it has started.
      PeerResponse.Builder starting = PeerResponse.newBuilder().setObstacle("it starts");
      PeerResponse.Builder started = PeerResponse.newBuilder().setListen(true);
      starting.setPartial(true);
      started.setSupport(VersionSupport.newBuilder().setMin(2).setMax(6));
      AtomicBoolean asked = new AtomicBoolean();
      RequestHandler handler =
          (from, kind, body) ->
              CompletableFuture.completedFuture(
                  (asked.getAndSet(true) ? started : starting).build().toByteArray());
      URI url = members.url("voter");
      try (PeerListener port =
          PeerListener.open(
              "voter", List.of(socket(url)), LocalPeer.unsecured(new Greeting(7, 1)), handler)) {
        members.assertRefused(
            "either upgrade all members to 0.9.0 first, or stop all members",
            members.joiner("new", url).withBootstrap(Bootstrap.Join.asReplica(List.of(url))));
      }
    }
  }
}
