package io.metastore.raft.incarnation;

import io.metastore.api.host.Backoff;
import io.metastore.core.message.Introduction;
import io.metastore.core.message.LogStanding;
import io.metastore.core.task.Signals;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.join.PeerPoll;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.IncomingConnection;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAddress;
import io.metastore.raft.transport.PeerAnswers;
import io.metastore.raft.transport.RequestKind;
import io.metastore.raft.transport.SerialConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Task that asks the other members, in rounds, until {@link AdmissionRules} admit this incarnation.
 * There is no deadline. A log line reports the wait after 3 s, and then at growing intervals.
 *
 * <p>Thread-safe; one task runs {@link #run}.
 */
public final class AdmissionRounds {
  private static final Logger LOG = LoggerFactory.getLogger(AdmissionRounds.class);

  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration PAUSE_MAX = Duration.ofMillis(500);
  private static final String WAITING_FOR =
      "a quorum of the other members, because this member's data"
          + " directory is new or an older copy. Start the members that do not answer";
  private static final String IF_DATA_ARE_LOST =
      ". If most members have lost their data, use"
          + " --force-new-cluster on the member that has the latest data. To found a new"
          + " cluster instead, stop all members and empty all directories";
  private static final String IF_NEW =
      ". A new cluster needs all listed members, because a missing one may have data. To begin"
          + " with fewer, list only those, and start them with empty directories";

  /**
   * Connections of a member that asks.
   *
   * @param own its end of connections, without a handshake
   * @param seeds addresses of the members in its options
   * @param timeout for a connection, and then for an answer
   * @param unanimous true if all founders must answer before the cluster is founded
   */
  public record Network(LocalPeer own, Set<String> seeds, Duration timeout, boolean unanimous) {}

  private final DataDirectory.Identity identity;
  private final Incarnation incarnation;
  private final LocalLog log;
  private final Network network;
  private final AdmissionRules rules;
  private final PeerHandshake handshake;
  // All addresses that this incarnation has heard of.
  private final Set<String> addresses = ConcurrentHashMap.newKeySet();
  private final Semaphore wake = new Signals();
  // True if a request has shown that the cluster is in use.
  private volatile boolean contacted;
  // Of the task: the last remedy that it has logged.
  private String advised = "";

  /** Creates the task without starting it. */
  public AdmissionRounds(
      DataDirectory.Identity identity,
      Incarnation incarnation,
      LocalLog log,
      Removals removals,
      PeerVersions versions,
      Network network) {
    this.identity = identity;
    this.incarnation = incarnation;
    this.log = log;
    this.network = network;
    Set<Long> founders = identity.founders().keySet();
    // A restore says that the cluster is new, and a founder without it needs a leader to get in.
    this.rules =
        new AdmissionRules(
            identity.memberId(), founders, network.unanimous() && foundsEmptyWithOthers(identity));
    this.handshake =
        new PeerHandshake(identity.memberId(), incarnation, log, removals, versions, this::heard);
  }

  /** Returns true for one of several founders of a cluster that was not restored. */
  public static boolean foundsEmptyWithOthers(DataDirectory.Identity identity) {
    Set<Long> founders = identity.founders().keySet();
    return founders.size() > 1 && identity.clusterId() == MemberIds.clusterId(founders);
  }

  /** Returns the handshake, which tells this task when there is something new. */
  public PeerHandshake handshake() {
    return handshake;
  }

  /** Returns the guard against copies that elect themselves. */
  public ForkGuard forks() {
    return handshake.forks();
  }

  /**
   * Runs the {@link HistoryCheck}, until interrupted.
   *
   * @throws StartException if the cluster has another history; the member must stop
   */
  public void checkHistory() throws InterruptedException, IOException, StartException {
    new HistoryCheck(identity, handshake, network).run();
  }

  private void heard(LogStanding other) {
    learn(other);
    wake.release();
  }

  private void learn(LogStanding standing) {
    standing.getAddressesList().stream()
        .filter(member -> member.getMember() != identity.memberId())
        .forEach(member -> addresses.add(member.getAddress()));
  }

  /**
   * Records a request of another member.
   *
   * @param ofLeader true if only a leader sends it
   */
  public void contacted(boolean ofLeader) {
    if (!incarnation.isAdmitted() && (ofLeader || identity.founders().size() == 1)) {
      contacted = true;
    }
  }

  /**
   * Admits each incarnation of this run, until interrupted.
   *
   * @throws StartException if the log is forked; the member must stop
   */
  public void run() throws InterruptedException, IOException, StartException {
    while (true) {
      if (!incarnation.isAdmitted()) {
        admit();
      }
      wake.acquire();
    }
  }

  private void admit() throws InterruptedException, IOException, StartException {
    // An incarnation that has ended may have led.
    log.follow(0);
    if (incarnation.isForked()) {
      throw Incarnation.forkRefusal();
    }
    addresses.addAll(network.seeds());
    if (identity.founders().size() == 1) {
      // The cluster may have grown since it was founded.
      TaskScope.pause(ForkGuard.LISTENING.toNanos());
    }
    long begun = System.nanoTime();
    PeerPoll poll = new PeerPoll(identity.name(), WAITING_FOR);
    Backoff pauses = new Backoff(PAUSE, PAUSE_MAX);
    for (Duration pause = pauses.next(); ; pause = pauses.next()) {
      wake.drainPermits();
      // A silent member delays each round by this time, so the first rounds are short.
      long patience =
          Math.min(System.nanoTime() - begun, IncomingConnection.GREETING_MAX.toNanos());
      Map<String, String> outcomes = round(Duration.ofNanos(patience));
      if (incarnation.isAdmitted()) {
        addresses.clear();
        return;
      }
      poll.logIfDue(outcomes, advice());
      // Two members that wait wake each other.
      TaskScope.pause(PAUSE.toNanos());
      if (wake.tryAcquire(pause.minus(PAUSE).toNanos(), TimeUnit.NANOSECONDS)) {
        TaskScope.pause(pause.dividedBy(4).toNanos());
      }
    }
  }

  private String advice() {
    if (incarnation.state().getClusterUsed()) {
      return IF_DATA_ARE_LOST;
    }
    // At a first start nothing is lost, and a founder that is missing only has to be started.
    return incarnation
        .objection()
        .map(why -> ". This member founds no empty cluster, because " + why)
        .orElse(rules.unanimous() ? IF_NEW : "");
  }

  /** Asks all members once, and admits this one if the answers allow it. Returns them in words. */
  private Map<String, String> round(Duration patience) throws InterruptedException, IOException {
    long number = incarnation.state().getIncarnation();
    LogStanding standing = log.standing();
    learn(standing);
    addresses.addAll(network.own().routes().found());
    Set<String> asked = Set.copyOf(addresses);
    Map<Long, Introduction> answers = new ConcurrentHashMap<>();
    String name = identity.name() + "/admission";
    var outcomes = PeerAnswers.gather(name, asked, at -> ask(at, patience, answers)).answers();
    if (contacted
        || network.own().key().demander().isPresent()
        || !AdmissionRules.ofVoters(standing, answers).values().stream()
            .allMatch(a -> a.getLog().getBlank())) {
      incarnation.recordClusterInUse();
    }
    Introduction own =
        Introduction.newBuilder().setState(incarnation.introduced()).setLog(standing).build();

    Optional<AdmissionRules.Admitted> terms = rules.decide(own, answers);
    if (terms.isPresent() && terms.get().term() == 0 && !asked.containsAll(addresses)) {
      return outcomes; // a replica may have named voters that show the cluster to be in use
    }
    if (terms.isPresent()) {
      log.follow(terms.get().term());
      incarnation.admit(number, terms.get());
      LogLine.at(LOG, terms.get().term() == 0 ? Level.DEBUG : Level.INFO)
          .addKeyValue("name", identity.name())
          .addKeyValue("term", terms.get().term())
          .addKeyValue("last-index", terms.get().floor().getIndex())
          .log("the other members have answered, this one takes part in the cluster");
    } else {
      rules.remedy(own, answers).filter(remedy -> !remedy.equals(advised)).ifPresent(this::advise);
    }
    return outcomes;
  }

  private void advise(String remedy) {
    advised = remedy;
    LogLine.warn(LOG).addKeyValue("name", identity.name()).log(remedy);
  }

  /** Asks the member at an address, and adds its answer. Returns the outcome in words. */
  private String ask(String address, Duration patience, Map<Long, Introduction> answers) {
    try (SerialConnection connection =
        new SerialConnection(
            PeerAddress.anyMemberAt(address),
            network.own(),
            network.timeout(),
            network.timeout())) {
      long member = connection.peer(patience).member();
      if (member == identity.memberId()) {
        return "this member";
      }
      Introduction answer =
          handshake.read(member, connection.ask(RequestKind.QUESTION, handshake.question(member)));
      answers.put(member, answer);
      learn(answer.getLog());
      return MemberIds.hex(member)
          + (answer.getState().getAdmitted()
              ? " in term " + answer.getLog().getTerm()
              : answer.getState().getClusterUsed()
                  ? " waits as well, and its log says why it founds no cluster"
                  : " waits as well");
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
