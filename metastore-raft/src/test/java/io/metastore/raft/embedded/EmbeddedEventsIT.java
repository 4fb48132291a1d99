package io.metastore.raft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.api.storage.StorageException;
import io.metastore.core.message.MemberEvents;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.protocol.logging.EventLog;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The events of two members with the same name in one program. */
class EmbeddedEventsIT {
  @TempDir private Path temp;

  private EmbeddedNode start(String folder, IntConsumer commit) throws Exception {
    var engine = new HookedProvider("memory", commit, () -> {});
    NodeOptions options = Nodes.options(temp.resolve(folder), engine, FreePorts.next());
    return EmbeddedNode.start(
        options,
        Duration.ZERO,
        step ->
            new EmbeddedNode.Run(Node.start(options), NodeMonitor.NONE, NodeProvider.NO_FRONT_END));
  }

  private static MemberEvents events(EmbeddedNode member) throws Exception {
    PeerRequest all = PeerRequest.newBuilder().setEventsMax(EventLog.EVENTS_MAX).build();
    return Nodes.get(member.node().report().answer(all)).getEvents();
  }

  private static List<String> startsAndStops(EmbeddedNode member) throws Exception {
    return events(member).getEventsList().stream()
        .map(MemberEvents.Event::getText)
        .filter(text -> text.startsWith("member st"))
        .toList();
  }

  @Test
  void eachKeepsItsOwnEventsAlsoWhenItStartsAgain() throws Exception {
    AtomicBoolean failing = new AtomicBoolean();
    IntConsumer failsOnce =
        commit -> {
          if (failing.getAndSet(false)) {
            throw new StorageException("cannot write top-secret");
          }
        };
    try (EmbeddedNode troubled = start("troubled", failsOnce);
        EmbeddedNode calm = start("calm", commit -> {})) {
      assertNull(EventLog.current(), "the program's thread belongs to no member");
      Node first = troubled.node();
      Nodes.get(first.ready());
      failing.set(true);
      PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
      var _ = first.store().put(put, Nodes.TIMEOUT);
      Await.until("the next run", () -> !troubled.node().equals(first));

      assertEquals(
          List.of("member started", "member stops", "member started"), startsAndStops(troubled));
      assertEquals(List.of("member started"), startsAndStops(calm));
      assertTrue(events(troubled).toString().contains("the last run ended with a failure"));
      assertFalse(events(troubled).toString().contains("top-secret"));
    }
  }

  @Test
  void aStopWhoseFlushFailsIsNotCalledOrderly() throws Exception {
    AtomicBoolean failing = new AtomicBoolean();
    Runnable flush =
        () -> {
          if (failing.get()) {
            throw new StorageException("cannot flush");
          }
        };
    var engine = new HookedProvider("memory", commit -> {}, flush);
    NodeOptions options = Nodes.options(temp.resolve("data"), engine, FreePorts.next());
    Node first = Node.start(options);
    Nodes.get(first.ready());
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    Nodes.get(first.store().put(put, Nodes.TIMEOUT));
    failing.set(true);
    assertThrows(IllegalStateException.class, first::close);
    failing.set(false);
    try (Node second = Node.start(options)) {
      PeerRequest all = PeerRequest.newBuilder().setEventsMax(EventLog.EVENTS_MAX).build();
      String events = Nodes.get(second.report().answer(all)).getEvents().toString();
      assertTrue(events.contains("the last run ended with a failure"), events);
    }
  }
}
