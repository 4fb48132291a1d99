package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;

import io.metastore.core.message.CompactionRequest;
import io.metastore.protocol.logging.EventLog;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a member says of its erasures. The same thread must start the member before the close. */
final class Erasures implements AutoCloseable {
  private final EventLog events;
  private final @Nullable EventLog former;

  Erasures(Path directory) {
    events = EventLog.of(directory);
    former = EventLog.bind(events);
  }

  static void compactAll(Node node) throws Exception {
    long revision = Nodes.put(node, "last", "");
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    var _ = Nodes.get(node.store().compact(request, TIMEOUT));
  }

  static CompletableFuture<Void> defragment(Node node) {
    return node.store().defragment(TIMEOUT, new CompletableFuture<>());
  }

  /** Returns how often the member has said that all is erased. */
  long claims() {
    return count("removed data is erased");
  }

  void awaitClaims(int number) throws InterruptedException {
    TestCluster.until("erasure " + number + " is logged", () -> claims() == number);
  }

  void awaitObstacle(String words) throws InterruptedException {
    TestCluster.until("the member logs: " + words, () -> count(words) > 0);
  }

  private long count(String words) {
    return events.newest(1000).stream().filter(one -> one.toString().contains(words)).count();
  }

  @Override
  public void close() {
    var _ = EventLog.bind(former);
  }
}
