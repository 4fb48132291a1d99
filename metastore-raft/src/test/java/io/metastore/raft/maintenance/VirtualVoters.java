package io.metastore.raft.maintenance;

import io.metastore.core.consensus.ConsensusStatus;
import io.metastore.core.message.MemberReport;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.raft.disk.SlowLooks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Voters in virtual time, each with a real {@link DiskHandover}. Voter 0 leads. One thread. */
final class VirtualVoters {
  static final Duration ELECTION = Duration.ofSeconds(1);

  private static final long LOOK_MILLIS = 250;
  private static final long FOR_EVER = 1_000_000;
  private static final long COMMITTED = 5000;

  /** Condition of a voter. */
  enum State {
    HEALTHY(2),
    /** Each look finds a slow write, but votes are in time. */
    SLOW(150),
    /** Votes are just in time. */
    BARELY_IN_TIME(450),
    /** Too slow for a vote, but the member has written nothing and so has noticed nothing. */
    VERY_SLOW_IDLE(700),
    /** Each sync takes longer than the election timeout. */
    STALLED(1500),
    DEAD_DISK(FOR_EVER),
    STORE_STALLED(2),
    /** Has ended a moment ago, so the leader still counts it as answering. */
    JUST_ENDED(FOR_EVER),
    MISSING(FOR_EVER),
    FETCHING_SNAPSHOT(2),
    STORE_BEHIND(2),
    STORE_DAMAGED(2),
    STORE_WRONG(2);

    final long syncMillis;

    State(long syncMillis) {
      this.syncMillis = syncMillis;
    }

    boolean logStalls() {
      return this == STALLED || this == DEAD_DISK;
    }
  }

  /** Transfer that the leader has begun. */
  record Transfer(Set<Long> successors, long atMillis) {}

  final List<State> states;
  List<Set<Long>> voters;

  /** Runs after each round of probes. */
  Runnable afterProbes = () -> {};

  private final List<DiskHandover> handovers = new ArrayList<>();
  private final List<Transfer> transfers = new ArrayList<>();
  private long nowMillis;

  VirtualVoters(List<State> states) {
    this.states = new ArrayList<>(states);
    voters = List.of(LongStream.range(0, states.size()).boxed().collect(Collectors.toSet()));
    for (int id = 0; id < states.size(); id++) {
      handovers.add(
          new DiskHandover("n" + id, new Voter(id), new Successors(new Voter(id), ELECTION)));
    }
  }

  State state(long id) {
    return states.get((int) id);
  }

  Successors successors() {
    return new Successors(new Voter(0), ELECTION);
  }

  DiskHandover leader() {
    return handovers.getFirst();
  }

  /** Lets the leader look at its disks until it hands over, for at most twelve seconds. */
  List<Transfer> run() throws InterruptedException {
    while (nowMillis < 12_000 && transfers.isEmpty()) {
      nowMillis += LOOK_MILLIS;
      leader().consider(ELECTION);
    }
    return transfers;
  }

  private PeerResponse status(State state) {
    boolean behind = state == State.STORE_BEHIND || state == State.FETCHING_SNAPSHOT;
    return PeerResponse.newBuilder()
        .setStatus(StatusResponse.newBuilder().setRaftAppliedIndex(behind ? 1 : COMMITTED))
        .setReport(
            MemberReport.newBuilder()
                .setDiskTrouble(state.logStalls() || state == State.STORE_STALLED ? "stalls" : "")
                .setDamaged(state == State.STORE_DAMAGED)
                .setCorrupt(state == State.STORE_WRONG))
        .build();
  }

  private final class Voter implements HandoverMember {
    private static final Path LOG = Path.of("log");

    private final int id;

    Voter(int id) {
      this.id = id;
    }

    @Override
    public long nanoTime() {
      return nowMillis * 1_000_000;
    }

    @Override
    public void pause(Duration time) {
      nowMillis += time.toMillis();
    }

    @Override
    public Disks disks() {
      State state = state(id);
      long running = state == State.STORE_STALLED ? nowMillis : nowMillis % state.syncMillis;
      boolean busy = state == State.SLOW || state.logStalls();
      return new Disks(
          running > ELECTION.toMillis(),
          state.logStalls() && nowMillis > ELECTION.toMillis(),
          new SlowLooks(busy ? (1L << (nowMillis / LOOK_MILLIS)) - 1 : 0),
          LOG);
    }

    @Override
    public CompletableFuture<Boolean> probe() {
      return CompletableFuture.completedFuture(true); // ask accounts for its time
    }

    @Override
    public ConsensusStatus status() {
      return new ConsensusStatus(1, id, 0, 1, COMMITTED, COMMITTED, false);
    }

    @Override
    public List<Set<Long>> voters() {
      return voters;
    }

    @Override
    public Map<Long, Long> answeringVoters() {
      Map<Long, Long> matched = new HashMap<>();
      for (long other = 1; other < states.size(); other++) {
        if (state(other) != State.MISSING) {
          matched.put(other, state(other) == State.FETCHING_SNAPSHOT ? 1 : COMMITTED);
        }
      }
      return matched;
    }

    @Override
    public Map<Long, PeerResponse> ask(Set<Long> members, PeerRequest request, Duration within) {
      Map<Long, PeerResponse> answers = new HashMap<>();
      long longest = 0;
      for (long member : members) {
        State state = state(member);
        long millis = 1;
        PeerResponse.Builder answer = PeerResponse.newBuilder();
        if (state == State.MISSING || state == State.JUST_ENDED) {
          millis = FOR_EVER;
        } else if (request.hasStatus()) {
          answer.mergeFrom(VirtualVoters.this.status(state));
        } else if (member == id || handovers.get((int) member).answer(request.getDisk()).join()) {
          answer.setNumber(1);
          millis = state.syncMillis;
        }
        if (millis <= within.toMillis()) {
          answers.put(member, answer.build());
        }
        longest = Math.max(longest, Math.min(millis, within.toMillis()));
      }
      nowMillis += longest;
      if (request.hasDisk()) {
        afterProbes.run();
      }
      return answers;
    }

    @Override
    public void transfer(Set<Long> successors, Duration within) {
      transfers.add(new Transfer(Set.copyOf(successors), nowMillis));
    }
  }
}
