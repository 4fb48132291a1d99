package io.metastore.raft.explorer;

import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.WatchResponse;
import io.metastore.core.watch.WatchReceiver;
import io.metastore.core.watch.WatchStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Clients that watch all keys: one at each replica, and one at the latest leader. When a stream or
 * its member ends, its client goes on after the last revision that it has. Each client must get
 * every revision once, in order, and with the same events as the others. Thread-safe.
 */
final class Watchers {
  private static final String AT_LEADER = "the leader";

  /** An empty store has revision 1, which has no events. */
  private static final long FIRST_REVISION = 2;

  private final Stage stage;
  private final Cluster cluster;
  private final Map<Long, List<Event>> revisions = new ConcurrentHashMap<>();
  // The revision that each client waits for.
  private final Map<String, Long> awaited = new ConcurrentHashMap<>();

  Watchers(Stage stage, Cluster cluster) {
    this.stage = stage;
    this.cluster = cluster;
  }

  /** Starts the clients, if the schedule has replicas. They end with the schedule. */
  void start() {
    if (!cluster.replicas().isEmpty()) {
      stage.tasks.fork(() -> follow(AT_LEADER, cluster::leader));
      for (Member replica : cluster.replicas()) {
        stage.tasks.fork(() -> follow(replica.name(), replica::run));
      }
    }
  }

  private void follow(String client, Supplier<Optional<Run>> member) throws InterruptedException {
    while (true) {
      Optional<Run> run = member.get();
      Optional<Receiver> receiver = run.map(watched -> new Receiver(client, watched));
      Optional<WatchStream> stream = receiver.flatMap(Receiver::open);
      do {
        stage.sleep(Plan.HEARTBEAT.toMillis());
      } while (stream.isPresent() && !receiver.orElseThrow().ended && member.get().equals(run));
      stream.ifPresent(WatchStream::close);
    }
  }

  private long awaited(String client) {
    return awaited.getOrDefault(client, FIRST_REVISION);
  }

  /**
   * Waits until the clients have the last write.
   *
   * @param data all keys
   * @param members members that have this data
   */
  void check(List<KeyValue> data, List<Member> members) throws Exception {
    long last = data.stream().mapToLong(KeyValue::getModRevision).max().orElseThrow();
    List<String> replicas = members.stream().filter(Member::isReplica).map(Member::name).toList();
    if (!replicas.isEmpty()
        && stage.expect(
            () ->
                awaited(AT_LEADER) > last
                    && replicas.stream().allMatch(client -> awaited(client) > last),
            () ->
                new Stage.Obstacle(
                    Invariant.WATCH, "the store has revision " + last + ", awaited: " + awaited))) {
      replicas.forEach(client -> stage.trace.count("complete watches at replicas"));
    }
  }

  /** Receiver of one stream. */
  private final class Receiver implements WatchReceiver {
    private final String client;
    private final Run run;
    // Written by the calls of the stream, which come one at a time.
    private volatile long next;
    private volatile boolean ended;

    Receiver(String client, Run run) {
      this.client = client;
      this.run = run;
      this.next = awaited(client);
    }

    /** Returns the stream; empty if the member does not serve. */
    Optional<WatchStream> open() {
      CompletableFuture<WatchStream> stream =
          run.call(
              node -> {
                WatchStream opened = node.store().watch(this);
                opened.request(Clients.watchOfEverything(next));
                return CompletableFuture.completedFuture(opened);
              });
      return stream.isCompletedExceptionally() ? Optional.empty() : Optional.of(stream.join());
    }

    @Override
    public void send(WatchResponse response) {
      if (run.isGone()) {
        // The threads of a crashed run go on, and those of a sole voter still commit.
        stage.trace.count("watch responses lost in crashes");
        return;
      }
      if (response.getCanceled()) {
        // Nobody compacts, and the client may read all keys.
        stage.trace.violation(Invariant.WATCH, "the watch at " + client + " ends: " + response);
      }
      response.getEventsList().stream()
          .collect(
              Collectors.groupingBy(
                  event -> event.getKv().getModRevision(), LinkedHashMap::new, Collectors.toList()))
          .forEach(this::receive);
    }

    private void receive(long revision, List<Event> events) {
      List<Event> known = revisions.computeIfAbsent(revision, first -> events);
      if (revision != next) {
        stage.trace.violation(
            Invariant.WATCH,
            "the watch at %s gets revision %d in place of %d".formatted(client, revision, next));
      } else if (!known.equals(events)) {
        stage.trace.violation(
            Invariant.WATCH,
            "the watch at %s gets %s, and another one %s".formatted(client, events, known));
      }
      next = revision + 1;
      awaited.merge(client, revision + 1, Math::max);
      if (!client.equals(AT_LEADER)) {
        events.forEach(event -> stage.trace.count("watch events at replicas"));
      }
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void readyForRequest() {}

    @Override
    public void end(ErrorCode reason) {
      ended = true;
    }
  }
}
