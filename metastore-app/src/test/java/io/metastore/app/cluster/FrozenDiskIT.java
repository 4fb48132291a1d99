package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.metastore.app.Releases;
import io.metastore.app.ServerProcess;
import io.metastore.app.ServerProcesses;
import io.metastore.support.history.Action;
import io.metastore.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters whose leader has a frozen file system (ADR 41). Each test prints the pause of writes.
 */
@SuppressWarnings("NullAway.Init") // Each test calls start first.
final class FrozenDiskIT {
  private static final String FROZEN = "n1";

  @TempDir private Path folder;
  private ServerProcesses processes;
  private LoopDisk disk;
  private AutoCloseable frost = () -> {};
  private final Map<String, MemberClient> clients = new HashMap<>();

  /** Starts the voters, of which some have a release's program, and makes one lead. */
  private void start(int voters, Map<String, Path> releases) throws Exception {
    List<String> names = IntStream.rangeClosed(1, voters).mapToObj(i -> "n" + i).toList();
    processes = ServerProcesses.plan(folder, names);
    disk = LoopDisk.create(processes.folder(FROZEN), "ext4");
    for (Path release : releases.values()) {
      // A cluster begins only with all founders. The frozen one then rejoins with an empty disk.
      found(release, names);
    }
    for (String name : names) {
      clients.put(name, MemberClient.of(processes.clientPort(name)));
      Path release = releases.get(name);
      if (name.equals(FROZEN)) {
        processes.launch(
            name,
            (home, port, all) -> ServerProcess.launch(disk.wrapper(), home, port, Map.of(), all),
            "--data-dir=" + disk.inside("data"));
      } else if (release == null) {
        processes.launch(name);
      } else {
        processes.launch(
            name, (home, port, all) -> ServerProcess.launchRelease(release, home, port, all));
      }
    }
    names.forEach(processes::awaitReady);
    long id = leadership(FROZEN).self();
    Await.until(
        FROZEN + " leads",
        () -> {
          names.stream().filter(this::leads).forEach(name -> client(name).moveLeader(id));
          return leads(FROZEN);
        });
    Await.until("a write", () -> writes("n2", "before"));
  }

  /** Members of this build would found a cluster with a version that the release lacks. */
  private void found(Path release, List<String> names) throws Exception {
    for (String name : names) {
      processes.launch(
          name, (home, port, all) -> ServerProcess.launchRelease(release, home, port, all));
    }
    names.forEach(processes::awaitReady);
    for (String name : names) {
      processes.stop(name);
    }
  }

  @AfterEach
  void close() throws Exception {
    frost.close();
    clients.values().forEach(MemberClient::close);
    Optional.ofNullable(processes).ifPresent(ServerProcesses::close);
    Optional.ofNullable(disk).ifPresent(LoopDisk::close);
  }

  private MemberClient client(String name) {
    return Objects.requireNonNull(clients.get(name));
  }

  private MemberClient.Leadership leadership(String name) {
    Await.until(name + " tells its status", () -> client(name).leadership().isPresent());
    return client(name).leadership().orElseThrow();
  }

  private boolean leads(String name) {
    return client(name).leadership().filter(view -> view.self() == view.leader()).isPresent();
  }

  private boolean writes(String name, String value) {
    return client(name).run("key", new Action.Put(value)).isAcknowledged();
  }

  /** The others write while the disk is frozen, and its member catches up afterwards. */
  private void assertWritesReturn(String after) throws Exception {
    long begun = System.nanoTime();
    Await.until("a write beside the frozen disk", () -> writes("n2", "during"));
    System.out.printf(
        "%d voters wrote %d ms after %s%n",
        clients.size(), Duration.ofNanos(System.nanoTime() - begun).toMillis(), after);
    assertNotEquals(leadership(FROZEN).self(), leadership("n2").leader());

    frost.close();
    Await.until("a write through " + FROZEN, () -> writes(FROZEN, "after"));
    assertFalse(processes.process(FROZEN).errors().contains(" ERROR "));
  }

  @Test
  @Tag("faults")
  void threeOfFiveVotersReplaceTheLeader() throws Exception {
    start(5, Map.of());
    processes.process("n5").kill();
    frost = disk.freeze();
    assertWritesReturn("the freeze");
  }

  @Test
  @Tag("faults")
  void theLeaderServesReadsUntilAMissingMemberIsBack() throws Exception {
    start(3, Map.of());
    processes.process("n3").kill();
    frost = disk.freeze();
    assertFalse(writes("n2", "stuck"));
    processes.process(FROZEN).awaitLine("but it stays");
    Await.until("a linearizable read", client("n2")::serves);
    assertEquals(leadership(FROZEN).self(), leadership("n2").leader());

    processes.launch("n3");
    Await.until("n3 runs", () -> client("n3").leadership().isPresent());
    assertWritesReturn("the first answer of the missing member");
  }

  @Test
  @Tag("faults")
  void aVoterOfThePreviousReleaseTakesPart() throws Exception {
    start(3, Map.of("n3", Releases.require(Releases.PREVIOUS)));
    frost = disk.freeze();
    assertWritesReturn("the freeze, beside the previous release");
  }
}
