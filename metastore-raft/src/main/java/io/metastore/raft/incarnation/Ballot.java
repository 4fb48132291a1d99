package io.metastore.raft.incarnation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.metastore.core.message.IncarnationState;
import io.metastore.core.message.MemberIncarnation;
import io.metastore.core.message.VoteWitness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Votes that this member has counted as a candidate in one term. No voter among them may know
 * another incarnation of another one.
 *
 * <pre>
 *   1. n1 is a candidate, and gets the vote of n2. Its request to n3 is delayed.
 *   2. n2 loses its directory, and is admitted by n3, n4 and n5, which do not know the term.
 *   3. n3 votes for n1. With n2's old vote that is a majority, but n2 has forgotten it.
 * </pre>
 *
 * <p>A majority has met the new n2 before its admission, so every majority for n1 has a voter that
 * either told n2 the term, or names the new incarnation in its vote, like n3.
 *
 * <p>Thread-safe.
 */
public final class Ballot {
  private final long self;
  private final Incarnation incarnation;
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock: the term, its counted voters, and the incarnations that these know.
  private long term;
  private final Set<MemberIncarnation> voters = new HashSet<>();
  private final Set<MemberIncarnation> witnessed = new HashSet<>();

  /** Creates the ballot of a member. */
  public Ballot(long self, Incarnation incarnation) {
    this.self = self;
    this.incarnation = incarnation;
  }

  /** Returns the bytes that this member appends to its votes. */
  public byte[] witness() {
    return VoteWitness.newBuilder().addAllIncarnations(known()).build().toByteArray();
  }

  private List<MemberIncarnation> known() {
    IncarnationState state = incarnation.state();
    List<MemberIncarnation> known = new ArrayList<>();
    known.add(States.incarnation(self, state.getIncarnation()));
    state
        .getKnownList()
        .forEach(run -> known.add(States.incarnation(run.getMember(), run.getIncarnation())));
    return known;
  }

  /**
   * Counts a granted vote, unless it contradicts the counted ones.
   *
   * @param vote bytes of the answer
   * @return false if the vote must not count
   */
  public boolean count(long voteTerm, long voter, byte[] vote)
      throws InvalidProtocolBufferException {
    List<MemberIncarnation> theirs = VoteWitness.parseFrom(vote).getIncarnationsList();
    lock.lock();
    try {
      if (voteTerm > term) {
        term = voteTerm;
        voters.clear();
        witnessed.clear();
        voters.add(known().getFirst());
      }
      Set<MemberIncarnation> allVoters = new HashSet<>(voters);
      theirs.stream().filter(known -> known.getMember() == voter).forEach(allVoters::add);
      Set<MemberIncarnation> allWitnessed = new HashSet<>(witnessed);
      allWitnessed.addAll(theirs);
      allWitnessed.addAll(known());
      if (voteTerm < term || allVoters.stream().anyMatch(one -> isReplaced(one, allWitnessed))) {
        return false;
      }
      voters.addAll(allVoters);
      witnessed.addAll(theirs);
      return true;
    } finally {
      lock.unlock();
    }
  }

  private static boolean isReplaced(MemberIncarnation voter, Set<MemberIncarnation> witnessed) {
    // Not by the order of the numbers, which depends on clocks.
    return witnessed.stream()
        .anyMatch(
            known ->
                known.getMember() == voter.getMember()
                    && known.getIncarnation() != voter.getIncarnation());
  }
}
