package io.metastore.raft.explorer;

import io.metastore.api.AutoCluster;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.raft.Node;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run of a member, from its start to its end.
 *
 * <p>Threads cannot be killed, so a crash has three steps. The run is switched off: the network no
 * longer carries its frames, and no sync finishes. Then an image of its directory is taken, after
 * which the run is gone: nothing that it does counts. At last it is closed, and the image replaces
 * what it has written.
 *
 * <p>Thread-safe.
 */
final class Run {
  private final Stage stage;
  private final String name;
  private final int number;
  private final NodeOptions options;
  private final Memory memory;
  private final Pauses pauses;
  private final LogDisk disk;
  private final CompletableFuture<Node> node = new CompletableFuture<>();
  private final AtomicLong configurationIndex = new AtomicLong(-1);
  private volatile Promises promises;
  private volatile boolean on = true;
  private volatile boolean gone;
  private volatile long appliedIndex = -1;

  /**
   * Creates a run without starting it.
   *
   * @param number 1 for the member's first run
   */
  Run(Stage stage, int number, NodeOptions options, Memory memory) {
    this.stage = stage;
    this.name = options.member().name();
    this.number = number;
    this.options = options;
    this.memory = memory;
    this.promises = memory.promises();
    this.pauses = new Pauses(stage, name);
    this.disk = new LogDisk(entry -> stage.logs.synced(name, entry));
  }

  /** Starts the node. A member that joins waits for an answer of the cluster. */
  Node start(@Nullable AutoCluster automatic) throws StartException, InterruptedException {
    Probes.enter(this);
    try {
      Node started =
          automatic == null ? Node.start(options) : Node.startInstance(options, automatic);
      node.complete(started);
      return started;
    } finally {
      Probes.leave();
    }
  }

  /** Notes the run's id in Ratis. An instance with a new id is bound by no earlier promise. */
  void identify(String id) {
    stage.introduce(id, name);
    if (stage.plan.instances().isOn()) {
      promises = stage.instances.promises(id, name);
    }
  }

  /** Returns the node, unless it is still starting or is switched off. */
  Optional<Node> node() {
    return on && node.isDone() ? Optional.of(node.join()) : Optional.empty();
  }

  /** Returns the node's view of the cluster, if it runs. */
  Optional<ConsensusStatus> status() {
    return node().map(Node::consensus);
  }

  /** Calls the node, so that the threads that it starts for the call belong to this run. */
  <T> CompletableFuture<T> call(Function<Node, CompletableFuture<T>> call) {
    Probes.enter(this);
    try {
      return node()
          .map(call)
          .orElseGet(() -> CompletableFuture.failedFuture(new IOException(name + " is down")));
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    } finally {
      Probes.leave();
    }
  }

  /** Takes the run off the network, and stops its disk. */
  void switchOff() {
    on = false;
    disk.switchOff();
  }

  /**
   * Returns the files of a run that is switched off.
   *
   * @param powerLost true to leave out the part of the log that is not synced
   */
  Image image(boolean powerLost) throws IOException {
    Image written = Image.of(options.member().dataDirectory());
    gone = true;
    Image left = powerLost ? disk.withoutUnsynced(written) : written;
    if (!left.isEqualTo(written)) {
      stage.trace.count("crashes that lost writes");
    }
    return left;
  }

  /** Ends the run without a look at what it leaves. */
  void abandon() {
    switchOff();
    gone = true;
    disk.release();
  }

  /** Closes the node. A run that is still on can hand over its leadership. */
  void close() {
    pauses.end();
    if (!on) {
      abandon();
    }
    Probes.enter(this);
    try {
      if (node.isDone()) {
        node.join().close();
      }
    } catch (IllegalStateException e) {
      stage.trace.event(name + " is not closed cleanly: " + e + ", " + e.getCause());
      stage.trace.count("unclean closes");
    } finally {
      Probes.leave();
      abandon();
      Probes.forget(this);
    }
  }

  /** Notes that this run has answered another one. */
  void met(Run other) {
    memory.met().merge(other.name, other.number, Math::max);
  }

  void applied(long index) {
    appliedIndex = index;
  }

  /** Returns the index of the last entry that this run has applied from its log. */
  long appliedIndex() {
    return appliedIndex;
  }

  /** Notes the index of a configuration that this run stores. Returns that of the one before. */
  long stores(long index) {
    return configurationIndex.getAndSet(index);
  }

  boolean owns(Path file) {
    return file.startsWith(options.member().dataDirectory());
  }

  Path directory() {
    return options.member().dataDirectory();
  }

  Path logFolder() {
    return directory().resolve("log");
  }

  InetSocketAddress address() {
    return options.member().peerPorts().getFirst();
  }

  int number() {
    return number;
  }

  Stage stage() {
    return stage;
  }

  String name() {
    return name;
  }

  Promises promises() {
    return promises;
  }

  Pauses pauses() {
    return pauses;
  }

  LogDisk disk() {
    return disk;
  }

  boolean isOn() {
    return on;
  }

  boolean isGone() {
    return gone;
  }
}
