package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.ClusterGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.core.message.AuthEnableRequest;
import io.metastore.core.message.AuthRoleAddRequest;
import io.metastore.core.message.AuthUserAddRequest;
import io.metastore.core.message.AuthUserGrantRoleRequest;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.HashKVRequest;
import io.metastore.core.message.MemberAddRequest;
import io.metastore.core.message.MemberRemoveRequest;
import io.metastore.core.message.MoveLeaderRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.StatusRequest;
import io.metastore.core.message.StatusResponse;
import io.metastore.support.Incompressible;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Three members in processes, each of which may run another release. The members are numbered from
 * 0. Belongs to one thread.
 */
final class MixedCluster implements AutoCloseable {
  static final int MEMBERS = 3;

  private static final int BALLAST_BYTES = 1_000_000;
  private static final int BALLASTS = 9;
  private static final ByteString BALLAST = ByteString.copyFromUtf8("ballast");
  private static final RangeRequest READ =
      RangeRequest.newBuilder().setKey(BALLAST).setCountOnly(true).build();

  private final Path temp;
  private final ServerProcesses members;
  private final List<Integer> ports;
  private final FailoverClient root;
  private final Set<Integer> joined = new HashSet<>();

  MixedCluster(Path temp) {
    this.temp = temp;
    members = ServerProcesses.plan(temp, List.of(name(0), name(1), name(2)));
    ports = members.names().stream().map(members::clientPort).toList();
    root = new FailoverClient(ports, 0);
  }

  private static String name(int member) {
    return "n" + member;
  }

  List<Integer> ports() {
    return ports;
  }

  FailoverClient root() {
    return root;
  }

  String url(int member) {
    return "http://127.0.0.1:" + ports.get(member);
  }

  private Path data(int member) {
    return members.data(name(member));
  }

  /** Lets a release restore a snapshot for each member. */
  void restore(Path release, Path snapshot) throws Exception {
    for (String name : members.names()) {
      Command run =
          Command.run(
              temp,
              Map.of(),
              release.resolve("bin/metastore").toString(),
              "snapshot",
              "restore",
              snapshot.toString(),
              "--name=" + name,
              "--data-dir=" + members.data(name),
              "--initial-cluster=" + members.initialCluster(),
              "--initial-advertise-peer-urls=" + members.peerUrl(name));
      assertEquals(0, run.exitCode(), run::toString);
    }
  }

  /** Starts a member with a release, without waiting for it. */
  ServerProcess launch(int member, Path release, String... further) throws IOException {
    List<String> all = new ArrayList<>(List.of(further));
    Collections.addAll(
        all,
        "--initial-cluster-state=" + (joined.contains(member) ? "existing" : "new"),
        "--bcrypt-cost=4",
        // For a busy machine.
        "--election-timeout=2500",
        "--request-timeout=20000");
    return members.launch(
        name(member),
        (folder, port, flags) -> ServerProcess.launchRelease(release, folder, port, flags),
        all.toArray(String[]::new));
  }

  /** Stops a member with SIGTERM. */
  void stop(int member) throws InterruptedException {
    members.stop(name(member));
  }

  /** Takes the data directory from a stopped member. */
  void loseData(int member) throws IOException {
    Files.move(data(member), Files.createTempDirectory(temp, "lost").resolve("data"));
  }

  /** Waits until a member is ready. Fails if it ends. */
  void awaitReady(int member) {
    members.awaitReady(name(member));
  }

  /** Returns true if a member's store came as a snapshot. */
  boolean hasSnapshot(int member) throws IOException {
    return Files.exists(data(member).resolve("current-store"));
  }

  /** Returns the value of a metric without labels. */
  double metric(int member, String name) throws IOException {
    return TestServer.http(ports.get(member), "GET", "/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .findFirst()
        .orElseThrow();
  }

  /** Adds the user root, and enables authentication. */
  void enableAuthentication() {
    String name = FailoverClient.USER;
    var user = AuthUserAddRequest.newBuilder().setName(name).setPassword(FailoverClient.PASSWORD);
    var role = AuthRoleAddRequest.newBuilder().setName(name);
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name);
    anonymously(ErrorCode.USER_ALREADY_EXIST, auth -> auth.userAdd(user.build()));
    anonymously(ErrorCode.ROLE_ALREADY_EXIST, auth -> auth.roleAdd(role.build()));
    anonymously(ErrorCode.USER_EMPTY, auth -> auth.userGrantRole(grant.build()));
    anonymously(
        ErrorCode.USER_EMPTY, auth -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
  }

  private void anonymously(ErrorCode ifRepeated, Function<AuthGrpc.AuthBlockingStub, ?> change) {
    once(
        ifRepeated,
        () -> root.callAnonymously(0, to -> change.apply(AuthGrpc.newBlockingStub(to))));
  }

  /** Repeats a change until it succeeds, or fails with the error that its repetition gets. */
  private static void once(ErrorCode ifRepeated, Runnable change) {
    var _ =
        Await.answer(
            "a change",
            () -> {
              try {
                change.run();
              } catch (StatusRuntimeException e) {
                if (FailoverClient.code(e) != ifRepeated) {
                  throw e;
                }
              }
              return true;
            });
  }

  private <T> T answer(int member, Function<Channel, T> call) {
    return Await.answer("a call to n" + member, () -> root.callAt(member, call));
  }

  /** Writes until no member has the begin of its log, so that an empty member needs a snapshot. */
  void purgeLogs() throws IOException {
    var put =
        PutRequest.newBuilder()
            .setKey(BALLAST)
            .setValue(ByteString.copyFrom(Incompressible.bytes(BALLAST_BYTES)))
            .build();
    for (int member = 0; member < MEMBERS; member++) {
      while (RaftLogFile.segments(data(member).resolve("log")).first() == 0) {
        long revision = 0;
        for (int i = 0; i < BALLASTS; i++) {
          revision = answer(0, to -> KVGrpc.newBlockingStub(to).put(put)).getHeader().getRevision();
        }
        // A member flushes its store, and purges its log, when a compaction has removed much.
        var compact = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
        once(
            ErrorCode.COMPACTED,
            () -> root.callAt(0, to -> KVGrpc.newBlockingStub(to).compact(compact.build())));
      }
    }
  }

  private StatusResponse status(int member) {
    return answer(
        member,
        to -> MaintenanceGrpc.newBlockingStub(to).status(StatusRequest.getDefaultInstance()));
  }

  /** Makes a member the leader. That shows also that it has a vote. */
  void lead(int member) {
    long id = status(member).getHeader().getMemberId();
    var move = MoveLeaderRequest.newBuilder().setTargetID(id).build();
    Await.until(
        "n" + member + " leads",
        () -> {
          for (int i = 0; i < MEMBERS; i++) {
            StatusResponse status = status(i);
            if (i != member && status.getLeader() == status.getHeader().getMemberId()) {
              try {
                var _ = root.callAt(i, to -> MaintenanceGrpc.newBlockingStub(to).moveLeader(move));
              } catch (StatusRuntimeException e) {
                System.out.println("leadership not moved: " + e.getStatus());
              }
            }
          }
          return status(member).getLeader() == id;
        });
  }

  /** Stops and removes a member, and adds one without data in its place, which is not started. */
  void replace(int member) throws IOException, InterruptedException {
    var remove = MemberRemoveRequest.newBuilder().setID(status(member).getHeader().getMemberId());
    var add = MemberAddRequest.newBuilder().addPeerURLs(members.peerUrl(name(member)));
    int through = (member + 1) % MEMBERS;
    stop(member);
    loseData(member);
    once(
        ErrorCode.MEMBER_NOT_FOUND,
        () ->
            root.callAt(
                through, to -> ClusterGrpc.newBlockingStub(to).memberRemove(remove.build())));
    once(
        ErrorCode.PEER_URL_EXIST,
        () -> root.callAt(through, to -> ClusterGrpc.newBlockingStub(to).memberAdd(add.build())));
    joined.add(member);
  }

  /** Checks that all members have the same history, and that each refuses anonymous clients. */
  void checkMembers() {
    var _ = checkMembersAt(revision());
  }

  long revision() {
    return answer(0, to -> KVGrpc.newBlockingStub(to).range(READ)).getHeader().getRevision();
  }

  /** Does the same at a revision, and returns the hash that all members have. */
  int checkMembersAt(long revision) {
    var request = HashKVRequest.newBuilder().setRevision(revision).build();
    List<Integer> hashes = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      int member = i;
      hashes.add(answer(i, to -> MaintenanceGrpc.newBlockingStub(to).hashKV(request)).getHash());
      once(
          ErrorCode.USER_EMPTY,
          () -> {
            var read = root.callAnonymously(member, to -> KVGrpc.newBlockingStub(to).range(READ));
            throw new AssertionError("n" + member + " serves an anonymous client: " + read);
          });
    }
    assertEquals(1, Set.copyOf(hashes).size(), () -> "at revision " + revision + ": " + hashes);
    return hashes.getFirst();
  }

  /** Returns the logs of all runs of all members. */
  String logs() throws IOException {
    return members.logs();
  }

  /** Prints the logs, and the stacks of members that have never been ready. */
  void printState() throws IOException {
    System.out.println(logs());
    members.printThreadsOfUnready();
  }

  @Override
  public void close() {
    root.close();
    members.close();
  }
}
