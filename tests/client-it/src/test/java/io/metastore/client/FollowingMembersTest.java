package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.Watch;
import io.metastore.api.error.UnavailableException;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.protocol.Call;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of a client whose endpoints follow the members of its cluster. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FollowingMembersTest {
  private final List<FakeMember> started = new ArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(FakeMember::close);
  }

  private FakeMember start(long clusterId) throws IOException {
    FakeMember member = new FakeMember(started.size());
    member.clusterId = clusterId;
    started.add(member);
    return member;
  }

  private void advertise(String... urls) {
    started.forEach(member -> member.advertised = List.of(urls));
  }

  private static RemoteSetup following(FakeMember first) {
    return Patient.to(first.url()).followingMembers();
  }

  private static void awaitEndpoints(Metastore store, FakeMember... members) {
    Set<URI> urls =
        Stream.of(members).map(one -> URI.create(one.url())).collect(Collectors.toSet());
    Await.until("the endpoints are " + urls, () -> Set.copyOf(store.endpoints()).equals(urls));
  }

  @Test
  @Tag("long")
  void clientOutlivesTheMemberThatItWasGivenAndItsToken() throws IOException {
    FakeMember old = start(1);
    FakeMember next = start(1);
    old.token = "old";
    next.token = "new";
    advertise(old.url());
    try (Metastore store = following(old).asUser("root", "pw").connect();
        Watch watch = store.watch(Keys.all())) {
      advertise(old.url(), next.url());
      awaitEndpoints(store, old, next);
      advertise(next.url());
      old.close();
      awaitEndpoints(store, next);
      store.put("k", "v");
      assertEquals(1, next.count(PutRequest.class));
      Await.until("the watch moves", () -> next.count(WatchRequest.class) > 0);
      assertEquals(Optional.empty(), watch.outcome());
    }
  }

  @Test
  @Tag("long")
  void givenUrlThatHasReturnedTellsTheIdOfARestoredCluster() throws IOException {
    FakeMember given = start(1);
    FakeMember other = start(1);
    advertise(given.url(), other.url());
    try (Metastore store = following(given).connect()) {
      awaitEndpoints(store, given, other);
      advertise(other.url());
      awaitEndpoints(store, other);
      advertise(given.url(), other.url());
      awaitEndpoints(store, given, other);

      given.clusterId = 2;
      other.clusterId = 2;
      FakeMember added = start(2);
      advertise(given.url(), other.url(), added.url());
      awaitEndpoints(store, given, other, added);
    }
  }

  @Test
  @Tag("long")
  void clientReturnsToItsGivenUrlIfItsLastMemberHasAnotherId() throws IOException {
    FakeMember given = start(1);
    FakeMember other = start(1);
    advertise(given.url(), other.url());
    try (Warnings warnings = new Warnings();
        Metastore store = following(given).connect()) {
      awaitEndpoints(store, given, other);
      advertise(other.url());
      awaitEndpoints(store, other);

      given.state = FakeMember.State.WITHOUT_LEADER;
      given.clusterId = 2;
      other.clusterId = 2;
      awaitEndpoints(store, given);
      assertTrue(warnings.await(other.url()).contains("another cluster"));
      HastyWrite.assertUnavailable(store.withTimeout(Duration.ofMillis(300)));
      assertEquals(0, other.count(PutRequest.class));

      given.state = FakeMember.State.SERVING;
      awaitEndpoints(store, other);
      store.put("k", "v");
      assertEquals(1, other.count(PutRequest.class));
    }
  }

  private static Member replica(long id, FakeMember server) {
    return Member.newBuilder()
        .setID(id)
        .setMetastoreReplica(true)
        .addClientURLs(server.url())
        .build();
  }

  @Test
  void clientFollowsOnlyTheKindsOfMembersThatItWasGiven() throws IOException {
    FakeMember voter = start(1);
    FakeMember otherVoter = start(1);
    FakeMember replica = start(1);
    FakeMember otherReplica = start(1);
    // It answers with the id 4, which is that of a replica.
    FakeMember balancer = start(1);
    advertise(voter.url(), otherVoter.url());
    List<Member> replicas = List.of(replica(2, replica), replica(4, otherReplica));
    started.forEach(member -> member.replicas = replicas);
    try (Metastore ofVoter = following(voter).connect();
        Metastore ofReplica = following(replica).connect();
        Metastore ofBalancer = following(balancer).connect();
        Metastore ofBoth =
            Metastore.remote(voter.url(), replica.url()).followingMembers().connect()) {
      awaitEndpoints(ofBoth, voter, otherVoter, replica, otherReplica);
      awaitEndpoints(ofVoter, voter, otherVoter);
      awaitEndpoints(ofReplica, replica, otherReplica);
      awaitEndpoints(ofBalancer, balancer, replica, otherReplica);
    }
  }

  @Test
  void idleClientLearnsTheMembersAndKeepsItsLoadBalancer() throws IOException {
    FakeMember balancer = start(1);
    FakeMember member = start(1);
    advertise(member.url(), "unix:///socket", "https://127.0.0.1:1", "no URL");
    try (Metastore store = following(balancer).connect()) {
      awaitEndpoints(store, balancer, member);
      balancer.state = FakeMember.State.FROZEN;
      assertEquals(1, store.status().member().id());
      balancer.state = FakeMember.State.SERVING;
      member.close();
      assertEquals(0, store.status().member().id());
    }
  }

  @Test
  @Tag("long")
  void advertisedUrlOfAnotherClusterGetsNeitherCallsNorThePassword() throws IOException {
    FakeMember own = start(1);
    FakeMember foreign = start(2);
    advertise(own.url(), foreign.url());
    try (Metastore store = following(own).asUser("root", "pw").connect()) {
      Await.until("the URL is probed", () -> foreign.count(AuthStatusRequest.class) > 0);
      URI given = URI.create(own.url());
      own.close();
      Metastore hasty = store.withTimeout(Duration.ofMillis(700));
      assertThrows(UnavailableException.class, () -> hasty.get("k"));
      assertTrue(
          foreign.accepted.stream().allMatch(AuthStatusRequest.class::isInstance),
          foreign.accepted::toString);
      assertEquals(List.of(given), store.endpoints());
    }
  }

  @Test
  @Tag("long")
  void endpointsStayUnlessTheProgramAsks() throws IOException {
    FakeMember given = start(1);
    FakeMember other = start(1);
    advertise(other.url());
    try (Metastore store = Metastore.remote(given.url(), given.url()).connect()) {
      Await.answer("a get", () -> store.get("k"));
      Await.until("a second search", () -> given.count(MemberListRequest.class) > 1);
      assertEquals(List.of(), List.copyOf(other.accepted));
    }
  }

  @Test
  @Tag("long")
  void connectionAfterAnErrorKnowsTheMembersOfTheFormerOne() throws IOException {
    FakeMember old = start(1);
    FakeMember next = start(1);
    advertise(old.url(), next.url());
    try (ConnectionGuard guard = new ConnectionGuard(following(old).options())) {
      ClusterConnection first = guard.connection();
      Await.until("both members", () -> first.urls().size() == 2);
      old.close();
      first.execute(
          () -> {
            throw new StackOverflowError("of this test");
          });
      Await.until("a new connection", () -> !guard.connection().equals(first));
      var _ =
          RetryingCall.send(
                  guard.connection(),
                  Call.PUT,
                  PutRequest.getDefaultInstance(),
                  Duration.ofMinutes(1),
                  Integer.MAX_VALUE)
              .join();
      assertEquals(1, next.count(PutRequest.class));
    }
  }
}
