package io.metastore.raft;

import static io.metastore.raft.Nodes.awaitPublished;
import static io.metastore.raft.Nodes.keys;
import static io.metastore.raft.Nodes.options;
import static io.metastore.raft.Nodes.put;
import static io.metastore.raft.Nodes.startReady;
import static io.metastore.raft.Nodes.withoutPeers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.file.FileTrees;
import io.metastore.raft.directory.StoreFolders;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts of a killed member, each with one damaged file. The member has every acknowledged write,
 * or refuses to start and names the file.
 */
@Tag("long")
final class DamagedDataTest {
  private static final int KEYS = 5;

  private static final String ALL_THERE = "all there";
  private static final String REFUSED = "refused by name";

  /** Files on whose content no start depends. */
  private static final Pattern NEVER_READ =
      Pattern.compile("joined|last-run|lock|in_use\\.lock|LOCK|LOG.*|IDENTITY|OPTIONS-.*|.*\\.log");

  /** Files that only serve to detect damage of others. */
  private static final Pattern CHECKS = Pattern.compile("log-mark|FLUSHED");

  /** File whose contents are also in the log. */
  private static final Pattern THERE_TWICE = Pattern.compile("raft-meta\\.conf");

  @TempDir private Path temp;

  private Path origin() {
    return temp.resolve("origin");
  }

  private Path copy() {
    return temp.resolve("copy");
  }

  /**
   * Creates the data of a member that ran twice and was killed: one closed segment and an open one.
   */
  private void makeOrigin(String engine) throws Exception {
    NodeOptions options = withoutPeers(options(temp.resolve("running"), engine));
    try (Node node = startReady(options)) {
      // So that the second run writes nothing by itself, and the log's mark covers its end.
      awaitPublished(node);
      put(node, "k0", "v");
    }
    try (Node node = startReady(options)) {
      for (int i = 1; i < KEYS; i++) {
        put(node, "k" + i, "v");
      }
      DataCopies.awaitMark(node, options.member().dataDirectory());
      DataCopies.copy(options.member().dataDirectory(), origin());
    }
    // Without most of the preallocated zeros, so that the middle of the file is in an entry.
    Path segment = DataCopies.newestSegment(origin());
    byte[] bytes = Files.readAllBytes(segment);
    Files.write(segment, Arrays.copyOf(bytes, DataCopies.endOfRecords(bytes) + Long.BYTES));
    // As after the installation of a snapshot.
    Path store = Files.move(origin().resolve("store"), origin().resolve("store-2"));
    new StoreFolders(origin()).makeCurrent(store);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(origin())) {
      return files.filter(Files::isRegularFile).map(origin()::relativize).sorted().toList();
    }
  }

  private static String expected(String file, Damage damage) {
    boolean harmless =
        NEVER_READ.matcher(file).matches()
            || file.equals("log-mark")
            || file.startsWith("log_0-")
            || (damage == Damage.MISSING
                && (CHECKS.matcher(file).matches() || THERE_TWICE.matcher(file).matches()));
    return harmless ? ALL_THERE : REFUSED;
  }

  /** Starts the member and returns the outcome. */
  private String outcome(String engine, String file) throws Exception {
    try (Node node = startReady(withoutPeers(options(copy(), engine)))) {
      List<String> found = keys(node);
      for (int i = 0; i < KEYS; i++) {
        if (!found.contains("k" + i)) {
          return "k" + i + " is lost";
        }
      }
      return ALL_THERE;
    } catch (StartException e) {
      String line = String.valueOf(e.getMessage());
      boolean named =
          e.kind() == StartException.Kind.DATA
              && line.contains(file)
              && line.contains("replace this member by an empty one")
              && !line.contains("\n");
      return named ? REFUSED : e.kind() + " " + line;
    }
  }

  @EveryEngine
  void everyDamagedFileIsRefusedOrNotNeeded(String engine) throws Exception {
    makeOrigin(engine);
    List<String> wrong = new ArrayList<>();
    for (Path path : files()) {
      String file = path.getFileName().toString();
      for (Damage damage : Damage.values()) {
        DataCopies.copy(origin(), copy());
        damage.to(copy().resolve(path));
        String outcome = outcome(engine, file);
        if (!outcome.equals(expected(file, damage))) {
          wrong.add(damage + " " + path + ": " + outcome);
        }
        FileTrees.delete(copy());
      }
    }
    assertEquals(List.of(), wrong);
  }

  /** Only an embedded store has a token. It needs the token until its first start. */
  @Test
  void theTokenIsNotNeededAnyMore() throws Exception {
    EmbeddedSetup options = Metastore.embedded(copy()).withStorage("memory");
    try (Metastore store = new NodeProvider().open(options)) {
      store.put("k", "v");
    }
    byte[] token = Files.readAllBytes(copy().resolve("token"));
    for (Damage damage : Damage.values()) {
      Files.write(copy().resolve("token"), token);
      damage.to(copy().resolve("token"));
      try (Metastore store = new NodeProvider().open(options)) {
        assertEquals("v", store.get("k").orElseThrow().valueText());
      }
    }
  }
}
