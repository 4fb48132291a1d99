package io.metastore.raft.explorer;

import io.metastore.api.AutoCluster;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.quota.Quota;
import io.metastore.raft.HookedProvider;
import io.metastore.raft.Node;
import io.metastore.raft.OptionVariants;
import io.metastore.raft.TestPassword;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.MisplacedException;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerAccess;
import io.metastore.raft.options.RaftLogOptions;
import io.metastore.raft.options.RemovedException;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Member of the cluster, with its directory and its runs. Whoever starts or ends a run must {@link
 * #take} the member first. Thread-safe.
 */
final class Member {
  /**
   * Copy of the directory.
   *
   * @param run number of the last run before the copy
   */
  record Copy(Image image, int run, Map<String, Integer> met) {}

  private static final Duration COMPARISON = Duration.ofMillis(400);

  private final Stage stage;
  private final String name;
  private final Path directory;

  private final int port;
  private final AtomicReference<Optional<ClusterOptions>> cluster =
      new AtomicReference<>(Optional.empty());
  private final AtomicBoolean taken = new AtomicBoolean();
  private final List<Copy> copies = new CopyOnWriteArrayList<>();

  // Written by the thread that has taken the member.

  private volatile Optional<Run> run = Optional.empty();
  private volatile @Nullable AutoCluster automatic;
  private volatile int advertisedPort;
  private volatile Memory memory;
  private volatile long id;
  private volatile long firstClusterId;
  private volatile int runs;
  private volatile int firstRunOfDirectory = 1;

  private volatile boolean removalAsked;
  private volatile boolean left;
  private volatile boolean marked;

  Member(Stage stage, String name, Path directory, int advertisedPort, int port) {
    this.stage = stage;
    this.name = name;
    this.directory = directory;
    this.advertisedPort = advertisedPort;
    this.port = port;
    this.memory = new Memory(new Promises(name, stage.trace));
  }

  /** Sets the options with which the member starts from now on. */
  void configure(ClusterOptions options) {
    cluster.set(Optional.of(options));
  }

  /** Makes the member an instance, before its first start. */
  void automate(AutoCluster settings) {
    automatic =
        settings
            .withPeerUrl(url())
            .withPeerListen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  void reconfigure(UnaryOperator<ClusterOptions> change) {
    cluster.updateAndGet(now -> now.map(change));
  }

  void advertise(int other) {
    advertisedPort = other;
  }

  /** Returns true if the member joins the others when it starts without data. */
  boolean joins() {
    return cluster.get().orElseThrow().joining();
  }

  NodeOptions options() {
    return new NodeOptions(
        new MemberOptions(
            name,
            directory,
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
            List.of(url()),
            List.of(URI.create("http://client-of-" + name + ":2379")),
            new PeerAccess(
                Optional.empty(), false, new TestPassword(Optional.of(Stranger.ROOT_PASSWORD))),
            RaftLogOptions.DEFAULT),
        new EngineOptions(new HookedProvider("memory", Probes::committing, () -> {}), Map.of()),
        cluster.get().orElseThrow(),
        OptionVariants.elections(stage.scaled(Plan.HEARTBEAT), stage.scaled(Plan.ELECTION)),
        // A store that goes wrong by itself must end its member, and not be hidden by a rebuild.
        new MaintenanceOptions(
            Duration.ZERO,
            0,
            Quota.UNLIMITED,
            false,
            new DivergenceOptions(
                stage.scaled(COMPARISON), Files.exists(mark()), Duration.ZERO, false, false)),
        "3.6.0",
        NodeMetrics.NONE);
  }

  /** Returns false if another thread has the member. */
  boolean take() {
    return taken.compareAndSet(false, true);
  }

  void release() {
    taken.set(false);
  }

  /** Starts a run. The one before must have ended. */
  void start() throws InterruptedException {
    NodeOptions options = options();
    boolean asks = options.cluster().joining() && !hasData();
    int number = runs + 1;
    runs = number;
    left = false;
    Run next = new Run(stage, number, options, memory);
    run = Optional.of(next);
    stage.trace.event(name + " starts");
    try {
      Node node = next.start(automatic);
      if (automatic != null) {
        stage.instances.started(name, node.consensus(), id);
      }
      if (id == 0) {
        firstClusterId = node.consensus().clusterId();
      }
      id = node.consensus().memberId();
      var _ = node.terminated().whenComplete((done, cause) -> ended(next, cause));
    } catch (StartException e) {
      boolean abandoned = !next.isOn();
      next.close();
      stage.trace.event(name + " does not start: " + e.getMessage());
      // Its addition may not be committed, or not known to the member that has answered.
      if (!asks && !abandoned && !Thread.currentThread().isInterrupted()) {
        ended(e);
      }
    }
  }

  private void ended(Run which, @Nullable Throwable cause) {
    if (cause != null && which.isOn()) {
      which.abandon();
      ended(cause);
    }
  }

  private void ended(Throwable cause) {
    List<Throwable> causes = Stream.iterate(cause, Objects::nonNull, Throwable::getCause).toList();
    if (removalAsked && causes.stream().anyMatch(RemovedException.class::isInstance)) {
      stage.trace.event(name + " ends because it was removed");
      left = true;
    } else if (automatic != null
        && causes.stream().anyMatch(MisplacedException.class::isInstance)) {
      stage.trace.event(name + " ends in order to join again");
    } else {
      causes.forEach(one -> stage.trace.event(one + " at " + List.of(one.getStackTrace())));
      stage.trace.violation(Invariant.KEEPS_RUNNING, name + " ends by " + causes);
    }
  }

  /** Closes the run, if there is one. */
  void stop() {
    run().ifPresent(orderly -> stage.instances.stops(id));
    run.ifPresent(Run::close);
    run = Optional.empty();
  }

  /**
   * Ends the run at once, and keeps a copy of what it leaves.
   *
   * @param powerLost true if the part of the log that is not synced is lost
   */
  void crash(boolean powerLost) throws IOException {
    Optional<Run> crashed = run();
    if (crashed.isEmpty()) {
      stop();
      return;
    }
    crashed.get().switchOff();
    Image image = crashed.get().image(powerLost);
    stop();
    image.write();
    if (!Files.exists(mark())) {
      copies.add(new Copy(image, runs, Map.copyOf(memory.met())));
    }
  }

  /** Leaves the file by which a stopped member remembers that its store is wrong. */
  void markStoreWrong() throws IOException {
    Files.write(mark(), new byte[0]);
    marked = true;
  }

  private Path mark() {
    return directory.resolve("wrong-store");
  }

  /** Returns true if the store was ever marked as wrong. */
  boolean wasMarked() {
    return marked;
  }

  /** Returns true if the member runs, has started since a run, and its store is not marked. */
  boolean isRebuiltAfter(int number) {
    // A run that is switched off may remove the mark, which its image then brings back.
    return run()
        .filter(now -> now.number() > number && now.node().isPresent())
        .filter(now -> !Files.exists(mark()) && now.isOn())
        .isPresent();
  }

  /** Returns the number of the latest run. */
  int runs() {
    return runs;
  }

  /** Replaces the directory of a stopped member by an earlier copy, or else by nothing. */
  void replaceDirectory(Optional<Copy> copy) throws IOException {
    copy.map(Copy::image).orElse(Image.empty(directory)).write();
    copies.clear();
    memory = new Memory(memory.promises().afterLoss(stage.logs));
    copy.ifPresent(old -> memory.met().putAll(old.met()));
    firstRunOfDirectory = runs + 1;
  }

  /** Returns true if this member has answered another one's run with a number, or a later run. */
  boolean hasMet(Member other, int number) {
    return memory.met().getOrDefault(other.name, 0) >= number;
  }

  /** Returns true if this member has answered another one since that has its present directory. */
  boolean knows(Member other) {
    return hasMet(other, other.firstRunOfDirectory);
  }

  /** Returns the run, unless it is switched off or closed. */
  Optional<Run> run() {
    return run.filter(Run::isOn);
  }

  /** Returns the copies of the present directory, the oldest first. */
  List<Copy> copies() {
    return List.copyOf(copies);
  }

  void askRemoval() {
    removalAsked = true;
  }

  /** Returns true if the member's removal was requested, whatever the outcome. */
  boolean isRemovalAsked() {
    return removalAsked;
  }

  /** Notes that a stopped instance need not start again. */
  void stayAway() {
    left = true;
  }

  /** Returns true if the member has ended because it was removed, or stays away. */
  boolean hasLeft() {
    return left;
  }

  /** Returns the member's id; 0 before its first start. */
  long id() {
    return id;
  }

  /** Returns the id of the cluster of the member's first run; 0 before that. */
  long firstClusterId() {
    return firstClusterId;
  }

  boolean isReplica() {
    return ReplicaInvariants.isReplica(name);
  }

  boolean hasData() {
    return Node.hasData(directory);
  }

  String name() {
    return name;
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + advertisedPort);
  }
}
