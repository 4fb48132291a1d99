package io.metastore.app.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.metastore.app.cli.CommandLineInterface;
import io.metastore.app.differential.OurNode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.CompactionRequest;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.Event;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Migration from a source whose watch leaves events out. */
@Timeout(60)
@Tag("long")
final class OmittedEventsTest {
  private static final ByteString DELETED = ByteString.copyFromUtf8("z");

  private static final RequestOp DELETE =
      RequestOp.newBuilder()
          .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(DELETED))
          .build();

  @TempDir private Path temp;
  private final List<AutoCloseable> open = new ArrayList<>();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private int from;
  private int to;
  private volatile @Nullable ManagedChannel direct;
  private ManagedChannel copy;
  private volatile Runnable omitted = () -> {};

  @BeforeEach
  void startTarget() throws Exception {
    to = node("target");
    copy = channel(to);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private int node(String name) throws Exception {
    OurNode node = OurNode.start(Files.createDirectory(temp.resolve(name)), "memory");
    open.add(node);
    return node.port();
  }

  private int etcd() throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    Etcd etcd = Etcd.start(temp.resolve("etcd"));
    open.add(etcd);
    return etcd.port();
  }

  private ManagedChannel channel(int port) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    open.add(channel::shutdownNow);
    return channel;
  }

  /** Makes the first copy of a source that has the key that will be deleted. */
  private void begin(int source, boolean omitsDeletions) throws Exception {
    direct = channel(source);
    from = source;
    if (omitsDeletions) {
      WatchProxy proxy = new WatchProxy(old(), (watch, response) -> withoutDeletions(response));
      open.add(proxy);
      from = proxy.port();
    }
    write(old(), put(DELETED.toStringUtf8()));
    assertExit(0, "--verify");
  }

  private WatchResponse withoutDeletions(WatchResponse response) {
    List<Event> puts =
        response.getEventsList().stream()
            .filter(event -> event.getType() == Event.EventType.PUT)
            .toList();
    if (puts.size() < response.getEventsCount()) {
      omitted.run();
    }
    return response.toBuilder().clearEvents().addAllEvents(puts).build();
  }

  /** Returns the connection to the source that does not pass the proxy. */
  private ManagedChannel old() {
    return Objects.requireNonNull(direct, "the test has no source yet");
  }

  private void assertExit(int expected, String... flags) {
    List<String> command = new ArrayList<>(List.of("migrate", "--work-dir=" + temp));
    command.add("--from=http://127.0.0.1:" + from);
    command.add("--to=http://127.0.0.1:" + to);
    command.addAll(List.of(flags));
    output.reset();
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    assertEquals(
        expected,
        CommandLineInterface.run(command.toArray(String[]::new), Map.of(), out, out),
        this::output);
  }

  private String output() {
    return output.toString(StandardCharsets.UTF_8);
  }

  private static RequestOp put(String key) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  private static long write(ManagedChannel server, RequestOp... changes) {
    return KVGrpc.newBlockingStub(server)
        .withWaitForReady()
        .txn(TxnRequest.newBuilder().addAllSuccess(List.of(changes)).build())
        .getHeader()
        .getRevision();
  }

  private void compact(long revision) {
    var _ =
        KVGrpc.newBlockingStub(old())
            .compact(
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  private void assertCutOverWithTheDeletion() {
    assertExit(0, "--cut-over");
    RangeRequest read = RangeRequest.newBuilder().setKey(DELETED).build();
    assertEquals(0, KVGrpc.newBlockingStub(copy).range(read).getCount(), this::output);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeletionAtTheCompactedRevisionOfEtcdIsCopied(boolean withAPut) throws Exception {
    begin(etcd(), false);
    long revision = withAPut ? write(old(), put("a"), DELETE) : write(old(), DELETE);
    write(old(), put("b"));
    compact(revision);
    assertCutOverWithTheDeletion();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRevisionThatTheWatchLeavesOutIsCopied(boolean first) throws Exception {
    begin(node("source"), true);
    if (!first) {
      write(old(), put("a"));
    }
    write(old(), DELETE);
    write(old(), put("b"));
    assertCutOverWithTheDeletion();
  }

  @Test
  void aLastRevisionThatIsCompactedUnderTheWatchIsCopied() throws Exception {
    begin(node("source"), true);
    long revision = write(old(), DELETE);
    omitted = () -> compact(revision);
    assertCutOverWithTheDeletion();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPartOfARevisionThatIsLeftOutPreventsTheCutOver(boolean fromEtcd) throws Exception {
    begin(fromEtcd ? etcd() : node("source"), true);
    write(old(), put("a"), DELETE);

    assertExit(1, "--cut-over");

    assertTrue(output().contains("Different at revision 3"), this::output);
    assertThrows(StatusRuntimeException.class, () -> write(copy, put("b")));
    assertEquals(4, write(old(), put("b")));
    assertExit(0, "--cut-over", "--no-verify");
    assertEquals(5, write(copy, put("b")));
  }

  @Test
  void aKeyAfterTheLastFullPageOfTheSourceIsADifference() throws Exception {
    begin(node("source"), true);
    // The first page of a comparison has a thousand keys.
    for (int hundred = 0; hundred < 10; hundred++) {
      write(
          old(),
          IntStream.range(100 * hundred, 100 * hundred + 100)
              .mapToObj(number -> put("key" + number))
              .toArray(RequestOp[]::new));
    }
    write(old(), put("key0"), DELETE);
    assertExit(1, "--verify");
    assertTrue(output().contains("the number of keys differs"), this::output);
  }
}
