package io.metastore.raft;

import static io.metastore.raft.Nodes.TIMEOUT;

import io.metastore.core.message.CompactionRequest;
import io.metastore.protocol.logging.EventLog;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a member says of its erasures. The same thread must start the member before the close. */
final class Erasures implements AutoCloseable {
  /** No part of it repeats, so compression leaves it as it is. */
  static final String SECRET = "Zq7xK2vP9mW4tY6bN1cR8dF3gH5jL0s";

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

  /** Returns the files below a folder that have a text. A file may vanish meanwhile. */
  static List<File> filesWith(String text, Path folder) throws IOException {
    List<File> found = new ArrayList<>();
    for (File entry : Objects.requireNonNullElse(folder.toFile().listFiles(), new File[0])) {
      try {
        if (entry.isDirectory()) {
          found.addAll(filesWith(text, entry.toPath()));
        } else if (Files.readString(entry.toPath(), StandardCharsets.ISO_8859_1).contains(text)) {
          found.add(entry);
        }
      } catch (NoSuchFileException _) {
        // The engine has merged it.
      }
    }
    return found;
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
