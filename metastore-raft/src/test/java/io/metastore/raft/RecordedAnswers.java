package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AlarmResponse;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.OriginsRequest;
import io.metastore.core.message.OriginsResponse;
import io.metastore.core.message.QuotaListRequest;
import io.metastore.core.message.QuotaResponse;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import io.metastore.protocol.typed.FromMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;

/** Responses that the release of a {@link Fixture} gave, to be compared with those of a node. */
record RecordedAnswers(Path folder) {
  static final long COMPACTED = 4;
  private static final Map<String, Long> TTLS =
      Map.of("leased/first", 100_000L, "leased/second", 200_000L);
  private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});

  /** Checks everything that a backup keeps. */
  void assertContents(Node node) throws Exception {
    assertRevisions(node);
    assertEvents(node);
    assertLeases(node);
    assertUsers(node);
    assertEquals(AlarmResponse.parseFrom(bytes("alarms")).getAlarmsList(), node.store().alarms());
  }

  /** Checks the quotas and the operations of a role, if the release has them. */
  void assertQuotasAndOperations(Node node) throws Exception {
    if (Files.exists(folder.resolve("quotas"))) {
      List<QuotaStatus> quotas = QuotaResponse.parseFrom(bytes("quotas")).getQuotasList();
      assertEquals(1, quotas.size());
      QuotaListRequest all = QuotaListRequest.getDefaultInstance();
      assertEquals(quotas, read(() -> node.store().quotaList(all, TIMEOUT)).getQuotasList());
      List<String> operations =
          AuthRoleGetResponse.parseFrom(bytes("operations")).getMetastoreOperationsList();
      assertEquals(List.of("snapshot"), operations);
      AuthRoleGetRequest role = AuthRoleGetRequest.newBuilder().setRole("reader").build();
      assertEquals(
          operations,
          read(() -> node.auth().roleGet(Identity.TRUSTED, role)).getMetastoreOperationsList());
    }
  }

  /** Checks who made the last revision and when, if the release has recorded that. */
  void assertOrigin(Node node) throws Exception {
    if (Files.exists(folder.resolve("origin"))) {
      OriginsResponse recorded = OriginsResponse.parseFrom(bytes("origin"));
      assertEquals("root", recorded.getOrigins(0).getUser());
      OriginsRequest.Builder request = OriginsRequest.newBuilder().addRevisions(revision());
      request.setKey(ByteString.copyFromUtf8("last"));
      assertEquals(recorded, read(() -> node.store().origins(request.build(), TIMEOUT)));
    }
  }

  /** Checks the members, the names of the replicas among them, and the id of their cluster. */
  void assertMembers(Node node, String... replicas) throws Exception {
    MemberListResponse recorded = MemberListResponse.parseFrom(bytes("members"));
    // etcdctl has recorded the list, and drops the field that it does not know.
    assertEquals(
        recorded.getMembersList(),
        Nodes.members(node).stream()
            .map(member -> member.toBuilder().clearMetastoreReplica().build())
            .toList());
    assertEquals(
        List.of(replicas),
        Nodes.members(node).stream()
            .filter(Member::getMetastoreReplica)
            .map(Member::getName)
            .toList());
    assertEquals(recorded.getHeader().getClusterId(), Nodes.all(node).getHeader().getClusterId());
  }

  /** Checks the ids of the members and of their cluster, which stay when addresses change. */
  void assertIds(Node node) throws Exception {
    MemberListResponse recorded = MemberListResponse.parseFrom(bytes("members"));
    assertEquals(
        recorded.getMembersList().stream().map(Member::getID).toList(),
        Nodes.members(node).stream().map(Member::getID).toList());
    assertEquals(recorded.getHeader().getClusterId(), Nodes.all(node).getHeader().getClusterId());
  }

  /** Returns the revision of the last acknowledged write. */
  long revision() throws IOException {
    return RangeResponse.parseFrom(bytes("range-" + COMPACTED)).getHeader().getRevision();
  }

  /** Returns the number of keys at a revision. */
  long keys(long revision) throws IOException {
    return RangeResponse.parseFrom(bytes("range-" + revision)).getCount();
  }

  /** Returns all keys at a revision. */
  List<io.metastore.api.KeyValue> entries(long revision) throws IOException {
    return RangeResponse.parseFrom(bytes("range-" + revision)).getKvsList().stream()
        .map(FromMessages::entry)
        .toList();
  }

  private void assertRevisions(Node node) throws Exception {
    assertTrue(revision() > COMPACTED);
    for (long revision = COMPACTED; revision <= revision(); revision++) {
      assertEquals(
          RangeResponse.parseFrom(bytes("range-" + revision)).getKvsList(),
          range(node, revision).getKvsList(),
          "at revision " + revision);
    }
    Throwable refusal =
        assertThrows(ExecutionException.class, () -> range(node, COMPACTED - 1)).getCause();
    assertEquals(ErrorCode.COMPACTED, assertInstanceOf(MetastoreException.class, refusal).code());
  }

  private static RangeResponse range(Node node, long revision) throws Exception {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setRevision(revision).build();
    return read(() -> node.store().range(request, TIMEOUT));
  }

  private void assertEvents(Node node) throws Exception {
    // The events of concatenated responses add up.
    List<Event> recorded = WatchResponse.parseFrom(bytes("events")).getEventsList();
    assertEquals(revision(), recorded.getLast().getKv().getModRevision());
    Events received = new Events(new CopyOnWriteArrayList<>());
    WatchStream stream = node.store().watch(received);
    try {
      stream.request(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(ALL)
                      .setRangeEnd(ALL)
                      .setStartRevision(COMPACTED + 1)
                      .setPrevKv(true))
              .build());
      TestCluster.until("all events came", () -> received.events().size() >= recorded.size());
    } finally {
      stream.close();
    }
    assertEquals(recorded, List.copyOf(received.events()).subList(0, recorded.size()));
  }

  private void assertLeases(Node node) throws Exception {
    List<KeyValue> leased =
        RangeResponse.parseFrom(bytes("range-" + revision())).getKvsList().stream()
            .filter(key -> key.getLease() != 0)
            .toList();
    assertEquals(TTLS.size(), leased.size());
    LeaseLeasesRequest all = LeaseLeasesRequest.getDefaultInstance();
    assertEquals(TTLS.size(), read(() -> node.store().leaseLeases(all, TIMEOUT)).getLeasesCount());
    for (KeyValue key : leased) {
      LeaseTimeToLiveRequest request =
          LeaseTimeToLiveRequest.newBuilder().setID(key.getLease()).setKeys(true).build();
      LeaseTimeToLiveResponse found = read(() -> node.store().leaseTimeToLive(request, TIMEOUT));
      assertEquals(TTLS.get(key.getKey().toStringUtf8()), found.getGrantedTTL());
      assertEquals(List.of(key.getKey()), found.getKeysList());
    }
  }

  private void assertUsers(Node node) throws Exception {
    assertEquals(
        AuthStatusResponse.parseFrom(bytes("auth")).toBuilder().clearHeader().build(),
        read(() -> node.auth().status()).toBuilder().clearHeader().build());
    AuthState state = node.auth().state();
    assertEquals(List.of("alice", "root"), List.copyOf(state.users().keySet()));
    for (String user : state.users().keySet()) {
      AuthUserGetRequest request = AuthUserGetRequest.newBuilder().setName(user).build();
      assertEquals(
          AuthUserGetResponse.parseFrom(bytes("user-" + user)).getRolesList(),
          read(() -> node.auth().userGet(Identity.TRUSTED, request)).getRolesList());
    }
    // No response has the hashes of passwords.
    state.users().values().forEach(user -> assertEquals(60, user.getPassword().size()));
    AuthRoleGetRequest role = AuthRoleGetRequest.newBuilder().setRole("reader").build();
    assertEquals(
        AuthRoleGetResponse.parseFrom(bytes("role-reader")).getPermList(),
        read(() -> node.auth().roleGet(Identity.TRUSTED, role)).getPermList());
  }

  private byte[] bytes(String file) throws IOException {
    return Files.readAllBytes(folder.resolve(file));
  }

  private record Events(List<Event> events) implements WatchReceiver {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void send(WatchResponse response) {
      events.addAll(response.getEventsList());
    }

    @Override
    public void readyForRequest() {}

    @Override
    public void end(ErrorCode reason) {}
  }
}
