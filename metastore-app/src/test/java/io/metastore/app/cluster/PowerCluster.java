package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import io.metastore.app.ServerProcess;
import io.metastore.app.ServerProcesses;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * {@link ServerProcesses} that all lose their power at once, one time. Each member has a {@link
 * LoopDisk} of its own, so that no sync of another member helps it. Not thread-safe.
 */
final class PowerCluster implements AutoCloseable {
  /** The member whose disk has the trap. */
  static final String VICTIM = "n1";

  private static final Duration WAIT_MAX = Duration.ofMinutes(3);
  private static final int REPORTED_STEPS = 60;

  private final PowerCut cut;
  private final ServerProcesses processes;
  private final PowerTrap trap;
  private final Random random;
  private final PowerLoad load;
  private final Map<String, LoopDisk> disks = new LinkedHashMap<>();
  private final Map<String, MemberClient> clients = new LinkedHashMap<>();
  private final List<Process> commands = new ArrayList<>();

  // Only the test's thread uses it.
  private boolean wasCut;

  /** Creates a cluster without members. */
  PowerCluster(Path folder, PowerCut cut) throws IOException, InterruptedException {
    this.cut = cut;
    processes = ServerProcesses.plan(folder, List.of());
    trap = new PowerTrap(folder);
    random = new Random(cut.seed());
    load = new PowerLoad(random);
  }

  /** Gives a number of members their disks. */
  void create(int members) throws IOException, InterruptedException {
    processes.list(ServerProcesses.THREE.subList(0, members));
    for (String name : processes.names()) {
      disks.put(name, LoopDisk.create(processes.folder(name), cut.fileSystem()));
      clients.put(name, MemberClient.of(processes.clientPort(name)));
    }
  }

  ServerProcesses processes() {
    return processes;
  }

  Random random() {
    return random;
  }

  PowerLoad load() {
    return load;
  }

  LoopDisk disk(String name) {
    return Objects.requireNonNull(disks.get(name), name);
  }

  MemberClient client(String name) {
    return Objects.requireNonNull(clients.get(name), name);
  }

  private Map<String, String> environment(String name) {
    return name.equals(VICTIM) && !wasCut ? trap.environment(disk(name)) : Map.of();
  }

  /** Starts the members that do not run, without waiting for them. */
  void launch(String... flags) throws IOException {
    for (String name : processes.names()) {
      if (!processes.running().contains(name)) {
        processes.launch(
            name,
            (folder, port, all) ->
                ServerProcess.launch(disk(name).wrapper(), folder, port, environment(name), all),
            Stream.concat(Stream.of("--data-dir=" + disk(name).inside("data")), Stream.of(flags))
                .toArray(String[]::new));
      }
    }
  }

  /** Starts the members that do not run, and waits until all are ready. */
  void start(String... flags) throws IOException {
    launch(flags);
    processes.names().forEach(processes::awaitReady);
  }

  /** Starts three writers, and waits for some of their puts. */
  void write() throws Exception {
    List<String> running = processes.running();
    for (int i = 0; i < 3; i++) {
      load.start(client(running.get(i % running.size())));
    }
    int enough = load.count() + random.nextInt(20, 60);
    await("puts", () -> load.count() >= enough);
  }

  /** Starts a command of {@code metastore} that sees the victim's disk. */
  Process command(String... arguments) throws IOException {
    String[] line =
        Stream.concat(disk(VICTIM).wrapper().stream(), Stream.of(Command.metastore(arguments)))
            .toArray(String[]::new);
    commands.add(
        Command.prepare(processes.folder(VICTIM), environment(VICTIM), line)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(commandLog().toFile()))
            .start());
    return commands.getLast();
  }

  private Path commandLog() throws IOException {
    return processes.folder(VICTIM).resolve("commands");
  }

  /** Runs such a command, which must succeed. */
  void complete(String... arguments) throws Exception {
    Process command = command(arguments);
    await("the end of a command", () -> !command.isAlive());
    assertEquals(0, command.exitValue(), "the exit code of " + String.join(" ", arguments));
  }

  /** Returns true if the cut comes when the phase has reported its success. */
  boolean cutsAtEnd() {
    return cut.point().equals(PowerPhase.END);
  }

  /** Sets the trap. The steps from now on count. */
  void arm() throws IOException {
    trap.set(cut.point());
  }

  /** Returns true if the victim waits at the point of the cut. */
  boolean isHeld() throws IOException {
    return trap.holds();
  }

  /** Waits for the point, cuts the power, and mounts the disks again. */
  void cut() throws Exception {
    await("the point of the cut", () -> cutsAtEnd() || isHeld());
    // Without power, no program sees its disk fail, and none closes a file.
    for (String name : processes.running()) {
      processes.process(name).signal("STOP");
    }
    for (LoopDisk disk : disks.values()) {
      if (cut.commitsJournal()) {
        disk.commitJournal();
      }
      disk.cut();
    }
    wasCut = true;
    kill();
    for (LoopDisk disk : disks.values()) {
      disk.remount();
    }
  }

  /** Checks that all members start, take a put, have all acknowledged ones, and have one hash. */
  void check() throws IOException {
    assertTrue(wasCut, "the power was not cut");
    start();
    clients.forEach((name, client) -> load.put(client, "written-last/" + name, 1));
    load.check(client(VICTIM));
    long revision = revision();
    var hashes =
        clients.values().stream()
            .map(client -> Await.answer("a hash", () -> client.hash(revision)))
            .toList();
    assertEquals(1, Set.copyOf(hashes).size(), "the members differ: " + hashes);
    for (String name : processes.names()) {
      // A repair would hide what the cut has done.
      if (cut.phase() != PowerPhase.REPAIR || !name.equals(VICTIM)) {
        String log = processes.process(name).errors();
        assertFalse(
            log.contains("is damaged") || log.contains("damaged entries"),
            name + " has found damage");
      }
    }
  }

  /** Returns the newest revision. */
  long revision() {
    return Await.answer("the revision", () -> client(VICTIM).revision().orElseThrow());
  }

  /** Waits for a condition. */
  void await(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - start > WAIT_MAX.toNanos()) {
        throw new IllegalStateException("waited in vain for " + what);
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  /** Returns the last steps before the cut, and all logs. */
  String report() throws IOException {
    List<String> steps = trap.steps();
    return String.join(
            "\n", steps.subList(Math.max(0, steps.size() - REPORTED_STEPS), steps.size()))
        + "\n"
        + processes.logs()
        + (commands.isEmpty() ? "" : "--- commands\n" + Files.readString(commandLog()));
  }

  private void kill() {
    processes.close();
    commands.forEach(Command::kill);
    load.stop();
  }

  @Override
  public void close() {
    try {
      kill();
    } finally {
      clients.values().forEach(MemberClient::close);
      disks.values().forEach(LoopDisk::close);
    }
  }
}
