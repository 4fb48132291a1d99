package io.metastore.raft;

import io.metastore.api.AutoCluster;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.core.message.RecoveryState;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.raft.options.StartException;
import io.metastore.raft.ratis.file.SealedFile;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Embedded instances with the same settings, each known by the name of its directory. */
final class Instances implements AutoCloseable {
  private final Path folder;
  private final Map<String, NodeProvider.Member> running = new ConcurrentHashMap<>();
  AutoCluster settings = atNewAddresses();
  UnaryOperator<EmbeddedSetup> adjustment = setup -> setup;

  Instances(Path folder) {
    this.folder = folder;
  }

  static AutoCluster atNewAddresses() {
    return AutoCluster.of(
            "test", Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(7).toList())
        .withReplaceAfter(Duration.ofSeconds(4))
        .withStartTimeout(Duration.ofMinutes(2));
  }

  Metastore open(String name, AutoCluster own) {
    running.put(name, NodeProvider.openMember(adjustment.apply(options(name).inCluster(own))));
    return store(name);
  }

  /** Opens a member with a fixed list. */
  void openListed(String name, Map<String, URI> list) {

    running.put(
        name, NodeProvider.openMember(options(name).asMember(name, list, settings.token())));
  }

  private EmbeddedSetup options(String name) {
    return Metastore.embedded(folder.resolve(name))
        .withMemory(32 << 20)
        .withRequestTimeout(Nodes.TIMEOUT);
  }

  void start(String... names) throws Exception {
    together(List.of(names), name -> open(name, settings));
  }

  void stop(Collection<String> names) throws Exception {
    together(names, name -> Objects.requireNonNull(running.remove(name)).store().close());
  }

  /** Stops instances without a handover. */
  void crash(Collection<String> names) throws Exception {
    names.forEach(name -> node(name).lifecycle.fail(new StartException("a crash")));
    stop(names);
  }

  private static void together(Collection<String> names, Consumer<String> step) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> steps = new ArrayList<>();
      names.forEach(name -> steps.add(threads.submit(() -> step.accept(name))));
      for (Future<?> one : steps) {
        one.get();
      }
    }
  }

  Metastore store(String name) {
    return Objects.requireNonNull(running.get(name)).store();
  }

  /** Returns the node with which an instance has opened. */
  RaftNode node(String name) {
    return (RaftNode) Objects.requireNonNull(running.get(name)).node();
  }

  /** Returns the recovery code that an instance has kept; empty if it has none. */
  String code(String name) {
    try {
      Path file = folder.resolve(name).resolve(MemberFiles.RECOVERY);
      return RecoveryState.parseFrom(SealedFile.read(file).orElseThrow()).getCode();
    } catch (IOException missing) {
      return "";
    }
  }

  String awaitCode(String name) {
    Await.until("a code", () -> !code(name).isEmpty());
    return code(name);
  }

  List<String> names() {
    return running.keySet().stream().sorted().toList();
  }

  List<String> voters() {
    return names().stream().filter(name -> !node(name).consensus().learner()).toList();
  }

  /** Waits until each running instance lists so many voters and learners. */
  void awaitMembers(int voters, int learners) {
    for (String name : names()) {
      Await.until(
          voters + " voters and " + learners + " learners at " + name,
          () -> {
            List<ClusterMember> all = Await.answer("members", store(name).admin()::members);
            return all.size() == voters + learners
                && all.stream().filter(ClusterMember::learner).count() == learners;
          });
    }
  }

  @Override
  public void close() {
    running.values().parallelStream().forEach(member -> member.store().close());
  }
}
