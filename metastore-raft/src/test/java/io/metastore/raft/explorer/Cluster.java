package io.metastore.raft.explorer;

import io.metastore.api.file.FileTrees;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All members that a schedule has had, also removed ones, and their network. Replicas are kept
 * apart, so that they take no fault that is aimed at a voter. Thread-safe.
 */
final class Cluster implements AutoCloseable {
  /** Most members that a schedule has in all. */
  static final int MEMBERS_MAX = 8;

  /** Number of ports that a schedule needs: two for each member and each replica. */
  static final int PORTS = 2 * (MEMBERS_MAX + ReplicaPlan.COUNT_MAX);

  private static final int LEARNERS_MAX = 2;

  private final Stage stage;
  private final Path folder;
  private final List<Integer> ports;
  private final Network network;
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final List<Member> replicas = new CopyOnWriteArrayList<>();

  /** Creates a cluster without members. */
  Cluster(Stage stage, Path folder, List<Integer> ports) {
    this.stage = stage;
    this.folder = folder;
    this.ports = List.copyOf(ports);
    this.network = new Network(stage);
  }

  /** Creates the founders and the replicas without starting them. */
  void found() throws IOException {
    for (int i = 0; i < stage.plan.founders(); i++) {
      members.add(create());
    }
    ClusterEntry entry =
        stage.plan.replicas().selfAdding()
            ? ClusterEntry.FOUND_OR_FAIL
            : ClusterEntry.FOUND_BY_MAJORITY;
    members.forEach(member -> member.configure(options(members, false).withEntry(entry)));
    for (int i = 0; i < stage.plan.replicas().count(); i++) {
      replicas.add(create(ReplicaInvariants.PREFIX + (i + 1), MEMBERS_MAX + i));
    }
    configureReplicas();
  }

  private void configureReplicas() {
    for (Member replica : replicas) {
      List<Member> known = Stream.concat(members.stream(), Stream.of(replica)).toList();
      replica.configure(options(known, true).withEntry(ClusterEntry.REPLICA));
    }
  }

  /** Creates a further instance without starting it. One thread at a time may call this. */
  void addInstance() throws IOException {
    Member member = create();
    member.configure(options(List.of(member), false));
    members.add(member);
  }

  /** Creates a member that joins the others when it starts. One thread at a time may call this. */
  Member newcomer() throws IOException {
    Member member = create();
    ClusterOptions joining =
        options(Stream.concat(members.stream(), Stream.of(member)).toList(), true);
    // The earlier ones too, because all members that they know may be removed.
    members.stream().filter(Member::joins).forEach(earlier -> earlier.configure(joining));
    member.configure(joining);
    members.add(member);
    configureReplicas();
    return member;
  }

  /**
   * Makes a founder of a restored cluster join it, if it has founded another one. That happens if
   * it starts without its directory and reaches no other founder: its options do not name the
   * backup.
   */
  void retrieve(Member member) {
    long clusterId = member.firstClusterId();
    if (stage.plan.origin() == Plan.Origin.ONE_BACKUP
        && member
            .run()
            .flatMap(Run::status)
            .filter(own -> own.clusterId() != clusterId)
            .isPresent()) {
      with(
          member,
          () -> {
            stage.trace.event(member.name() + " is in another cluster, and is made to join");
            member.stop();
            member.replaceDirectory(Optional.empty());
            member.configure(options(members, true));
          });
    }
  }

  /** Makes an only founder join after the loss of its directory. It would found a new cluster. */
  void keepFromFounding(Member member) {
    if (founders().equals(List.of(member))) {
      member.configure(options(members, true));
    }
  }

  /**
   * Holds the messages between a member and all members that are not on its side. A replica may
   * reach both sides.
   */
  void isolate(Member member, List<Member> side, long millis) {
    for (Member other : all()) {
      if (!side.contains(other) && !reachesBothSides(other)) {
        stage.links.cut(member.name(), other.name(), millis);
        stage.links.cut(other.name(), member.name(), millis);
      }
    }
  }

  private boolean reachesBothSides(Member member) {
    return member.isReplica()
        && !stage
            .choices
            .at(
                member.name() + " at a partition",
                dice -> dice.chance(0.5) ? Decision.of("reach-both-sides") : Decision.NONE)
            .equals(Decision.NONE);
  }

  private Member create() throws IOException {
    return create("n" + (members.size() + 1), members.size());
  }

  private Member create(String name, int index) throws IOException {
    Member member =
        new Member(
            stage, name, folder.resolve(name), ports.get(2 * index), ports.get(2 * index + 1));
    network.add(member);
    if (stage.plan.instances().isOn()) {
      List<String> addresses =
          IntStream.range(0, InstancePlan.COUNT_MAX)
              .mapToObj(i -> "127.0.0.1:" + ports.get(2 * i))
              .toList();
      member.automate(stage.plan.instances().settings(stage, addresses));
    }
    return member;
  }

  private ClusterOptions options(List<Member> known, boolean joining) {
    return new ClusterOptions(
        known.stream().collect(Collectors.toMap(Member::name, member -> List.of(member.url()))),
        "seed-" + stage.plan.seed(),
        joining ? ClusterEntry.ADDED : ClusterEntry.FOUND,
        ClusterOptions.Recovery.NONE,
        stage.plan.preVote(),
        stage.plan.strict(),
        LEARNERS_MAX);
  }

  /** Starts a member on another thread, unless it runs or another thread has it. */
  void start(Member member) {
    if (member.run().isEmpty()) {
      with(
          member,
          () -> {
            member.stop();
            member.start();
          });
    }
  }

  /** Takes a member and runs code on another thread. Does nothing if the member is taken. */
  void with(Member member, Tasks.Body code) {
    if (member.take()) {
      stage.tasks.forkPlatform(
          () -> {
            try {
              code.run();
            } finally {
              member.release();
            }
          });
    }
  }

  Network network() {
    return network;
  }

  /** Returns the members without the replicas. */
  List<Member> members() {
    return List.copyOf(members);
  }

  List<Member> replicas() {
    return List.copyOf(replicas);
  }

  List<Member> all() {
    return Stream.concat(members.stream(), replicas.stream()).toList();
  }

  List<Member> founders() {
    return members().subList(0, stage.plan.founders());
  }

  /** Returns the members that have started once, and have not ended because they were removed. */
  List<Member> present() {
    return members.stream().filter(member -> member.id() != 0 && !member.hasLeft()).toList();
  }

  /** Returns a member that was to be added, and has never started. */
  Optional<Member> unlisted() {
    return members.stream().skip(stage.plan.founders()).filter(m -> m.id() == 0).findFirst();
  }

  /** Returns the runs that clients can call, without those of replicas. */
  List<Run> serving() {
    return serving(members);
  }

  List<Run> servingReplicas() {
    return serving(replicas);
  }

  List<Run> allServing() {
    return serving(all());
  }

  private static List<Run> serving(List<Member> members) {
    return members.stream()
        .flatMap(member -> member.run().stream())
        .filter(run -> run.node().isPresent())
        .toList();
  }

  /** Returns the run of the latest leader, which may have been deposed since. */
  Optional<Run> leader() {
    return stage.logs.latestLeader().flatMap(network::member).flatMap(Member::run);
  }

  /** Ends all threads and members, and deletes their files. */
  @Override
  public void close() throws IOException {
    all().forEach(member -> member.run().ifPresent(Run::abandon));
    try {
      network.close();
      stage.tasks.close();
    } finally {
      all().forEach(member -> member.run().ifPresent(Run::abandon));
      try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
        all().forEach(member -> closing.execute(member::stop));
      }
      // Again, for a member that was being added.
      network.close();
      FileTrees.delete(folder);
    }
  }
}
