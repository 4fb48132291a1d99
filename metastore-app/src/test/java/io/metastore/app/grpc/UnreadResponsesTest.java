package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.metastore.api.memory.MemoryPool;
import io.metastore.app.account.Account;
import io.metastore.app.account.CallOrigin;
import io.metastore.app.grpc.stub.MaintenanceGrpc;
import io.metastore.app.http.Outlet;
import io.metastore.app.http.UnreadResponses;
import io.metastore.core.fair.SlowReaders;
import io.metastore.core.message.LeaseLeasesRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.message.TxnRequest;
import io.metastore.core.reply.OpenResponse;
import io.metastore.core.reply.ReplyReader;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/**
 * Streams of clients that take their responses, and of others. Time passes when the test says so.
 */
class UnreadResponsesTest {
  private static final int BYTES_MAX = 100_000;

  private static final SnapshotResponse LARGE =
      SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[BYTES_MAX])).build();

  private final Queue<Runnable> later = new ArrayDeque<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private int callers;
  private final MemoryPool pool = MemoryPool.of(BYTES_MAX);
  private final UnreadResponses responses = new UnreadResponses(pool, later::add);

  /** Stream whose client takes a response when the test says so. */
  private final class Stream extends ServerCall<SnapshotRequest, SnapshotResponse>
      implements Outlet.Wire {
    private final Account account;
    private long bytesRead;
    private final UnreadResponses.Recipient client;
    private final StreamWindow<SnapshotRequest, SnapshotResponse> served;
    private final List<Status.Code> closes = new ArrayList<>();
    private boolean full;
    private boolean disconnected;
    private int timesReady;
    private Runnable whenSent = () -> {};
    private MethodDescriptor.MethodType type = MethodDescriptor.MethodType.SERVER_STREAMING;
    private Runnable whenReady = () -> {};

    Stream() {
      this(new Account(new CallOrigin(null, "", 0), "user" + ++callers, ""));
    }

    Stream(Account account) {
      this.account = account;
      client = responses.new Recipient(() -> account, "test", Outlet.of(this));
      served =
          new StreamWindow<>(
              this,
              client,
              new Semaphore(0),
              () -> {
                timesReady++;
                whenReady.run();
              });
    }

    Stream holding(int bytes) {
      served.sendMessage(
          SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[bytes])).build());
      return this;
    }

    @Override
    public long progress(long ofSocket) {
      return bytesRead;
    }

    @Override
    public void reset(boolean repeatable) {
      assertFalse(repeatable, "etcd's client would give up a watch");
      disconnect();
    }

    void take() {
      full = false;
      served.taken();
    }

    @Override
    public void sendMessage(SnapshotResponse message) {
      full = true;
      whenSent.run();
    }

    @Override
    public boolean isReady() {
      return !full;
    }

    @Override
    public boolean isCancelled() {
      return disconnected;
    }

    @Override
    public Attributes getAttributes() {
      return Attributes.newBuilder().set(Outlet.KEY, () -> new Outlet(channel, this)).build();
    }

    private void disconnect() {
      disconnected = true;
      client.close();
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void close(Status status, Metadata trailers) {
      closes.add(status.getCode());
    }

    @Override
    public MethodDescriptor<SnapshotRequest, SnapshotResponse> getMethodDescriptor() {
      return MaintenanceGrpc.getSnapshotMethod().toBuilder().setType(type).build();
    }
  }

  private void passTime() {
    later.remove().run();
    channel.runPendingTasks();
  }

  private void passPatience() {
    for (int i = 0; i < SlowReaders.IDLE_CHECKS_MAX; i++) {
      passTime();
    }
  }

  /** Returns true if a unary call gets the memory for a reply that fills the pool. */
  @SuppressWarnings("unchecked") // the stream never sees the request
  private static boolean admits(TestMethods all, Stream stream, MessageLite request) {
    stream.type = MethodDescriptor.MethodType.UNARY;
    var reply = CompletableFuture.completedFuture(OpenResponse.of(LARGE));
    var call = (ServerCall<MessageLite, SnapshotResponse>) (ServerCall<?, ?>) stream;
    var listener =
        new UnaryMethod<>(
                all.table,
                all.counters(call.getMethodDescriptor()),
                call,
                new Metadata(),
                own -> (caller, message, timeout) -> reply)
            .start();
    listener.onMessage(request);
    listener.onHalfClose();
    return stream.full;
  }

  private TestMethods methods(int replyBytes) {
    return new TestMethods(
        MemoryPool.of(BYTES_MAX), new UnreadResponses(MemoryPool.of(replyBytes), later::add));
  }

  @Test
  void aCallIsClosedAlsoIfItsClientLeavesDuringTheReply() {
    try (TestMethods all = methods(LARGE.getSerializedSize())) {
      Stream leaving = new Stream();
      leaving.whenSent = leaving::disconnect;
      assertTrue(admits(all, leaving, LeaseLeasesRequest.getDefaultInstance()));
      assertEquals(List.of(Status.Code.CANCELLED), leaving.closes);
    }
  }

  @Test
  void aServedStreamHoldsEachResponseUntilItIsTakenOrItsClientLeaves() {
    try (TestMethods all = new TestMethods(MemoryPool.of(BYTES_MAX), responses)) {
      Stream stream = new Stream();
      var listener =
          new ServerStreamMethod<SnapshotRequest, SnapshotResponse>(
                  all.table,
                  all.counters(stream.getMethodDescriptor()),
                  stream,
                  new Metadata(),
                  (caller, call, request) -> room -> CompletableFuture.completedFuture(LARGE),
                  any -> false)
              .start();
      listener.onMessage(SnapshotRequest.getDefaultInstance());
      listener.onHalfClose();
      long ofOne = pool.bytes();
      assertTrue(ofOne > BYTES_MAX);

      stream.full = false;
      listener.onReady();
      assertTrue(stream.full, "the next response is sent");
      assertEquals(ofOne, pool.bytes());

      stream.disconnect();
      listener.onCancel();
      assertEquals(0, pool.bytes());
    }
  }

  @Test
  void aResponseToAClientThatHasLeftHoldsNothing() {
    Stream leaving = new Stream().holding(1000);
    leaving.whenSent = leaving::disconnect;
    leaving.served.sendMessage(LARGE);
    assertEquals(0, pool.bytes());
  }

  @Test
  void aStreamThatHasEndedDoesNotWaitForRoom() {
    new Stream().holding(BYTES_MAX);
    Stream ended = new Stream();
    ended.disconnect();
    assertFalse(ended.served.isReady());
    assertTrue(later.isEmpty(), "no slow reader loses its stream for it");
  }

  @Test
  void anExecutedWriteIsNeverRefusedForTheMemoryOfItsReply() {
    try (TestMethods all = methods(0)) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      assertFalse(admits(all, new Stream(), txn.build()));
      txn.addSuccessBuilder().setRequestPut(PutRequest.getDefaultInstance());
      assertTrue(admits(all, new Stream(), txn.build()));
    }
  }

  @Test
  void anUnreadReplyEndsWhenAnotherIsRefused() {
    try (TestMethods all = methods(LARGE.getSerializedSize())) {
      Stream idle = new Stream();
      assertTrue(admits(all, idle, LeaseLeasesRequest.getDefaultInstance()));
      assertFalse(admits(all, new Stream(), LeaseLeasesRequest.getDefaultInstance()));
      passPatience();
      passTime();
      assertTrue(idle.disconnected);
      assertTrue(later.isEmpty());
    }
  }

  @Test
  void aClientThatReadsSlowlyKeepsItsStream() {
    Stream slow = new Stream().holding(BYTES_MAX);
    assertFalse(new Stream().served.isReady());
    for (int i = 0; i < 100; i++) {
      slow.bytesRead += i % 3 == 0 ? 1 : 0;
      passTime();
    }
    assertFalse(slow.disconnected);
  }

  private boolean isStuck(ReplyReader reader) {
    var _ = reader.isStuck();
    channel.runPendingTasks();
    return reader.isStuck();
  }

  @Test
  void aPauseByTheMemberIsNoFaultOfTheClient() {
    Stream unread = new Stream().holding(BYTES_MAX);
    Stream paused = new Stream();
    assertFalse(paused.served.isReady());

    assertTrue(isStuck(unread.served));
    assertFalse(isStuck(paused.served));
  }

  @Test
  void theCallerThatHoldsMostPausesAndIsShedFirst() {
    Stream modest = new Stream().holding(5000);
    Stream greedy = new Stream().holding(80_000);
    assertFalse(new Stream(greedy.account).served.isReady());
    assertTrue(new Stream(modest.account).served.isReady());
    passPatience();
    passTime();
    assertTrue(greedy.disconnected);
    assertFalse(modest.disconnected);
    assertTrue(new Stream(greedy.account).served.isReady());
  }

  @Test
  void pausedCallersContinueInRotation() {
    Stream greedy = new Stream().holding(BYTES_MAX);
    List<Stream> waiting =
        List.of(new Stream(greedy.account), new Stream(greedy.account), new Stream());
    for (Stream stream : waiting) {
      stream.whenReady = () -> stream.served.sendMessage(LARGE);
      assertFalse(stream.served.isReady());
    }
    greedy.take();
    waiting.stream().filter(stream -> stream.full).findFirst().orElseThrow().disconnect();
    assertEquals(List.of(1, 0, 1), waiting.stream().map(stream -> stream.timesReady).toList());
  }

  @Test
  void aStreamWaitsUntilAnotherClientHasTakenItsResponse() {
    Stream first = new Stream();
    Stream second = new Stream();
    first.served.sendMessage(LARGE);
    assertFalse(second.served.isReady());
    first.take();
    assertEquals(1, second.timesReady);
    assertTrue(second.served.isReady());
    passTime();
    assertTrue(later.isEmpty(), "nobody waits");
  }

  @Test
  void whoTakesNothingLosesItsStreamWhenOthersWait() {
    Stream idle = new Stream();
    Stream other = new Stream();
    idle.served.sendMessage(LARGE);
    assertTrue(later.isEmpty(), "the memory is not needed");
    assertFalse(other.served.isReady());
    passPatience();
    assertFalse(idle.disconnected, "it may just have begun to take it");
    passTime();
    assertTrue(idle.disconnected);
    assertTrue(other.served.isReady());
    assertFalse(other.disconnected);
  }

  @Test
  void streamsContinueInTheirOrderWhileThereIsRoom() {
    Stream sending = new Stream();
    sending.served.sendMessage(LARGE);
    List<Stream> waiting = List.of(new Stream(), new Stream(), new Stream());
    for (Stream stream : waiting) {
      stream.whenReady = () -> stream.served.sendMessage(LARGE);
      assertFalse(stream.served.isReady());
    }

    sending.take();
    assertEquals(List.of(1, 0, 0), waiting.stream().map(stream -> stream.timesReady).toList());
    waiting.get(1).disconnect();
    waiting.get(0).disconnect();
    assertEquals(List.of(1, 0, 1), waiting.stream().map(stream -> stream.timesReady).toList());
  }
}
