package io.metastore.client;

import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.metastore.api.Administration;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests of retries and of snapshots, against a server with scripted answers. */
final class FailingServerTest {
  private static final Answer EMPTY = answer(Status.OK, Empty.getDefaultInstance());
  private static final Answer LOST = answer(Status.UNAVAILABLE);

  private record Answer(Status status, List<Message> messages) {}

  /** Next answers by method. After them, a method answers with an empty message. */
  private final Map<String, Queue<Answer>> script = new ConcurrentHashMap<>();

  /** Deadline of the last call of each method. */
  private final Map<String, Deadline> deadlines = new ConcurrentHashMap<>();

  private Server server;
  private Metastore store;

  private static Answer answer(Status status, Message... messages) {
    return new Answer(status, List.of(messages));
  }

  private Queue<Answer> answers(String method) {
    return script.computeIfAbsent(method, name -> new ConcurrentLinkedQueue<>());
  }

  private final class Methods extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      Message any = Empty.getDefaultInstance();
      return ServerMethodDefinition.create(
          EtcdMethods.of(Call.write("Any/Any", any), any).toBuilder()
              .setType(EtcdMethods.SNAPSHOT.getType())
              .setFullMethodName(name)
              .build(),
          (call, headers) -> {
            deadlines.compute(name, (method, last) -> Context.current().getDeadline());
            call.request(1);
            return new ServerCall.Listener<>() {
              @Override
              public void onHalfClose() {
                // Probes, which demand a leader, take nothing from the script.
                Answer next =
                    headers.containsKey(CallHeaders.HAS_LEADER)
                        ? null
                        : answers(name.substring(name.indexOf('/') + 1)).poll();
                Answer answer = next == null ? EMPTY : next;
                call.sendHeaders(new Metadata());
                answer.messages().forEach(call::sendMessage);
                call.close(answer.status(), new Metadata());
              }
            };
          });
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(new Methods())
            .build()
            .start();
    ConnectOptions options = ConnectOptions.to("http://127.0.0.1:" + server.getPort());
    store = new GrpcProvider().connect(options.withRequestTimeout(Duration.ofMinutes(1)));
  }

  @AfterEach
  void stop() {
    store.close();
    server.shutdownNow();
  }

  @Test
  void loginMayTakeAsLongAsARequest() {
    ConnectOptions options = ConnectOptions.to("http://127.0.0.1:" + server.getPort());
    try (Metastore patient =
        new GrpcProvider()
            .connect(options.asUser("a", "b").withRequestTimeout(Duration.ofHours(10)))) {
      patient.put("key", "value");
    }
    Deadline inAnHour = Deadline.after(1, TimeUnit.HOURS);
    Deadline login = deadlines.getOrDefault("etcdserverpb.Auth/Authenticate", inAnHour);
    assertTrue(inAnHour.isBefore(login), login::toString);
  }

  @Test
  void writeThatWasSentIsNotRepeated() {
    Administration admin = store.admin();
    List<URI> urls = List.of(URI.create("http://127.0.0.1:1"));
    Map<String, Executable> writes =
        Map.of(
            "Put", () -> store.put("k", "v"),
            "DeleteRange", () -> store.delete("k"),
            "Compact", () -> store.compact(2),
            "MemberAdd", () -> admin.addMember(urls),
            "MemberUpdate", () -> admin.updateMember(1, urls),
            "MemberPromote", () -> admin.promoteMember(1),
            "MemberRemove", () -> admin.removeMember(1),
            "AuthEnable", () -> admin.access().enable(),
            "UserChangePassword", () -> admin.access().changePassword("u", "p"));
    writes.forEach(
        (method, write) -> {
          answers(method).add(LOST);
          assertThrows(UnknownOutcomeException.class, write, method);
        });
  }

  @Test
  void readIsRepeated() {
    Administration admin = store.admin();
    Map<String, Supplier<List<?>>> reads =
        Map.of(
            "MemberList", admin::members,
            "Alarm", admin::alarms,
            "UserList", admin.access()::users,
            "UserGet", () -> admin.access().rolesOf("u"),
            "RoleList", admin.access()::roles,
            "RoleGet", () -> admin.access().permissionsOf("r"));
    reads.forEach(
        (method, read) -> {
          answers(method).add(LOST);
          assertEquals(List.of(), read.get(), method);
          assertEquals(0, answers(method).size(), method);
        });
  }

  @Test
  @Tag("long")
  void transferIsRequestedAgainIfTheLeaderHasChanged() {
    MemberListResponse members =
        MemberListResponse.newBuilder().addMembers(Member.newBuilder().setID(1)).build();
    StatusResponse.Builder status =
        StatusResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setMemberId(1));
    answers("MemberList").addAll(nCopies(2, answer(Status.OK, members)));
    // Each attempt asks who leads, and then finds that member.
    answers("Status").addAll(nCopies(4, answer(Status.OK, status.setLeader(1).build())));
    answers("Status").add(answer(Status.OK, status.setLeader(2).build()));
    Status notLeader = Status.FAILED_PRECONDITION.withDescription(ErrorCode.NOT_LEADER.text());
    answers("MoveLeader").addAll(List.of(answer(notLeader), EMPTY));
    store.admin().moveLeader(2);
    assertEquals(0, answers("MoveLeader").size());
  }

  @Test
  void onlyAMissingMethodForOriginsIsReportedAsNotCapable() {
    List.of("Put", "Origins", "RevisionAt")
        .forEach(method -> answers(method).add(answer(Status.UNIMPLEMENTED)));
    assertEquals(
        List.of(ErrorCode.OTHER, ErrorCode.NOT_CAPABLE, ErrorCode.NOT_CAPABLE),
        Stream.<Executable>of(
                () -> store.put("k", ""),
                () -> store.origins(Keys.prefix("k"), List.of(2L)),
                () -> store.revisionAt(Instant.EPOCH))
            .map(call -> assertThrows(RefusedException.class, call).code())
            .toList());
  }

  private static SnapshotResponse piece(ByteString blob, long remaining) {
    return SnapshotResponse.newBuilder().setBlob(blob).setRemainingBytes(remaining).build();
  }

  @Test
  void snapshotThatIsCutShortOrChangedLeavesNoFile(@TempDir Path folder) throws IOException {
    ByteString page = ByteString.copyFrom(new byte[512]);
    ByteString hash = ByteString.copyFrom(Hashing.sha256().hashBytes(new byte[512]).asBytes());
    Path file = folder.resolve("snapshot");
    for (Answer bad :
        List.of(
            answer(Status.OK),
            answer(Status.OK, piece(page, 0)),
            answer(Status.OK, piece(page.concat(page), 0), piece(hash, 0)),
            answer(Status.OK, piece(ByteString.copyFromUtf8("MetaStore backup 1\n"), 100)))) {
      answers("Snapshot").add(bad);
      assertThrows(IOException.class, () -> store.admin().saveSnapshot(file), bad::toString);
    }
    answers("Snapshot").add(answer(Status.UNAVAILABLE, piece(page, 512)));
    assertThrows(UnavailableException.class, () -> store.admin().saveSnapshot(file));
    try (Stream<Path> files = Files.list(folder)) {
      assertEquals(List.of(), files.toList());
    }
    answers("Snapshot").add(answer(Status.OK, piece(page, 0), piece(hash, 0)));
    store.admin().saveSnapshot(file);
    assertEquals(page.concat(hash), ByteString.copyFrom(Files.readAllBytes(file)));
  }

  @Test
  void aPasswordIsNotSentToAnAdvertisedUrl() throws IOException {
    Queue<String> calls = new ConcurrentLinkedQueue<>();
    Server other =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(new Methods())
            .intercept(
                new ServerInterceptor() {
                  @Override
                  public <Q, R> ServerCall.Listener<Q> interceptCall(
                      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                    calls.add(call.getMethodDescriptor().getFullMethodName());
                    call.close(
                        Status.UNAUTHENTICATED.withDescription(ErrorCode.INVALID_AUTH_TOKEN.text()),
                        new Metadata());
                    return new ServerCall.Listener<>() {};
                  }
                })
            .build()
            .start();
    Member.Builder member =
        Member.newBuilder()
            .setID(1)
            .setName("a")
            .addClientURLs("http://127.0.0.1:" + other.getPort());
    answers("MemberList")
        .add(answer(Status.OK, MemberListResponse.newBuilder().addMembers(member).build()));
    ConnectOptions options =
        ConnectOptions.to("http://127.0.0.1:" + server.getPort()).asUser("root", "secret");
    try (Metastore user =
        new GrpcProvider().connect(options.withRequestTimeout(Duration.ofMinutes(1)))) {
      assertEquals(1, user.admin().memberStatuses().size());
      assertEquals(Set.of(Call.STATUS.fullName()), Set.copyOf(calls));
    } finally {
      other.shutdownNow();
    }
  }
}
