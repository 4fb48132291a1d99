package io.metastore.raft.peer;

import io.metastore.core.message.Member;
import io.metastore.core.message.PeerNothing;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.task.ScopeTimer;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.protocol.logging.EventLog;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warnings of silent members and of a lost quorum, in the words of {@code metastore status}. It
 * asks the other members first, to learn who is missing and why. Thread-safe; no method blocks.
 */
public final class OutageLog {
  private static final Logger LOG = LoggerFactory.getLogger(OutageLog.class);

  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * The cluster as this member knows it.
   *
   * @param self id of this member
   * @param leader returns the id of the leader; 0 if there is none
   * @param voters the voters of the log's configuration
   * @param listed returns a member of the member list, which has the names
   */
  public record Cluster(
      long self,
      LongSupplier leader,
      Supplier<List<Member>> voters,
      LongFunction<Optional<Member>> listed) {}

  private final String name;
  private final Cluster cluster;
  private final PeerClient peers;
  private final ScopeTimer timer;
  private final @Nullable EventLog events = EventLog.current();
  // True while the voters are asked again and again.
  private final AtomicBoolean surveying = new AtomicBoolean();
  // The members that this leader asks again and again.
  private final Set<Long> followed = ConcurrentHashMap.newKeySet();

  /** Creates the log of the member with this name. */
  public OutageLog(String name, Cluster cluster, PeerClient peers, ScopeTimer timer) {
    this.name = name;
    this.cluster = cluster;
    this.peers = peers;
    this.timer = timer;
  }

  /** Warns of a member that has stopped answering this leader, and of each new reason for that. */
  public void memberLost(long member) {
    if (followed.add(member)) {
      follow(member, EnumSet.noneOf(Obstacle.class));
    }
  }

  private void follow(long member, Set<Obstacle> logged) {
    var _ =
        ask(member)
            .thenCompose(
                why -> {
                  Obstacle obstacle = why.orElse(Obstacle.SILENCE);
                  boolean isNew = (why.isPresent() || logged.isEmpty()) && logged.add(obstacle);
                  return (isNew ? warnOfSilent(member, obstacle) : CompletableFuture.allOf())
                      .thenApply(done -> why.isPresent());
                })
            .thenCompose(
                silent ->
                    silent
                        ? timer.delay(INTERVAL).thenApply(later -> isLed(member))
                        : CompletableFuture.completedFuture(false))
            .whenComplete(
                (again, failure) -> {
                  if (failure == null && again) {
                    follow(member, logged);
                  } else {
                    LOG.debug("a silent member is no longer asked", failure);
                    followed.remove(member);
                  }
                });
  }

  private boolean isLed(long member) {
    return cluster.leader().getAsLong() == cluster.self()
        && cluster.listed().apply(member).isPresent();
  }

  /** Asks the voters too: a leader that has just lost most of them has not stepped down yet. */
  private CompletableFuture<Void> warnOfSilent(long member, Obstacle obstacle) {
    return diagnose().thenAccept(found -> warn(silent(member, obstacle, hasMajority(found))));
  }

  private static boolean hasMajority(List<Diagnosis> found) {
    return found.isEmpty() || found.contains(Diagnosis.noLeader());
  }

  /** Warns of the reason why there is no leader, and of each new reason until there is one. */
  public void leaderMissing() {
    if (surveying.compareAndSet(false, true)) {
      survey(new HashSet<>(), true);
    }
  }

  private void survey(Set<Diagnosis> logged, boolean first) {
    var _ =
        CompletableFuture.allOf()
            .thenCompose(begun -> diagnose())
            .whenComplete(
                (found, failure) -> {
                  if (failure != null || cluster.leader().getAsLong() != 0) {
                    LOG.debug("the voters are no longer asked", failure);
                    surveying.set(false);
                    return;
                  }
                  // If a majority answers, an election gets one interval to succeed.
                  if (!first || !hasMajority(found)) {
                    found.stream().filter(logged::add).forEach(this::warn);
                  }
                  var _ = timer.delay(INTERVAL).thenRun(() -> survey(logged, false));
                });
  }

  /** Returns what is wrong if there is no leader, and then the voters that do not answer. */
  private CompletableFuture<List<Diagnosis>> diagnose() {
    List<Long> voters = cluster.voters().get().stream().map(Member::getID).toList();
    if (voters.isEmpty() || voters.equals(List.of(cluster.self()))) {
      // A new member waits for its configuration, and a sole voter for its own disk.
      return CompletableFuture.completedFuture(List.of());
    }
    List<CompletableFuture<Optional<Diagnosis>>> answers =
        voters.stream()
            .map(id -> ask(id).thenApply(why -> why.map(found -> silent(id, found, false))))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              List<Diagnosis> found = new ArrayList<>();
              answers.forEach(answer -> answer.join().ifPresent(found::add));
              int answering = voters.size() - found.size();
              found.addFirst(
                  answering > voters.size() / 2
                      ? Diagnosis.noLeader()
                      : Diagnosis.noQuorum(name, answering, voters.size()));
              return found;
            });
  }

  /** Returns the reason why a member does not answer; empty if it does. */
  private CompletableFuture<Optional<Obstacle>> ask(long member) {
    if (member == cluster.self()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    var question = PeerRequest.newBuilder().setVersions(PeerNothing.getDefaultInstance());
    return peers
        .ask(member, question, ANSWER_MAX)
        .handle((answer, failure) -> Optional.ofNullable(failure).map(Obstacle::of));
  }

  private Diagnosis silent(long id, Obstacle obstacle, boolean hasQuorum) {
    Optional<Member> member = cluster.listed().apply(id);
    return Diagnosis.silentMember(
        member.map(Member::getName).filter(own -> !own.isEmpty()).orElse(MemberIds.hex(id)),
        member.map(own -> String.join(", ", own.getPeerURLsList())).orElseGet(() -> address(id)),
        obstacle,
        hasQuorum);
  }

  /** A new cluster has no member list before its first leader. Its log has no schemes of URLs. */
  private String address(long id) {
    return cluster.voters().get().stream()
        .filter(voter -> voter.getID() == id)
        .map(voter -> voter.getPeerURLs(0).replace("http://", ""))
        .findAny()
        .orElse("its peer URL");
  }

  private void warn(Diagnosis diagnosis) {
    // An answer may arrive on a thread of gRPC.
    EventLog.runFor(
        events, () -> LogLine.warn(LOG).asEvent().addKeyValue("name", name).log(diagnosis.text()));
  }
}
