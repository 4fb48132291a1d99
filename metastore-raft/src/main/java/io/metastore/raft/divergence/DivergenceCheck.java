package io.metastore.raft.divergence;

import io.metastore.api.storage.Keyspace;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.digest.DigestWindow;
import io.metastore.core.message.DigestQuestion;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.RevisionHash;
import io.metastore.core.message.TableHash;
import io.metastore.core.message.WriteDigests;
import io.metastore.raft.incarnation.Leaderships;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Repeated comparison of this member's digests and hashes with those of the voters. Belongs to one
 * task, but any thread may call {@link #answer}.
 *
 * <p>Members that do not answer, or that run a release with other digests, are left out. They count
 * as voters all the same, so the others may then be no majority. Such a difference is compared
 * again, until a late answer decides it.
 */
public final class DivergenceCheck {
  private static final Duration ANSWER_MAX = Duration.ofSeconds(5);

  /** Client for other members; see {@code PeerClient.ask}. */
  @FunctionalInterface
  public interface Peers {
    /** Asks a member. */
    CompletableFuture<PeerResponse> ask(long member, PeerRequest.Builder request, Duration timeout);
  }

  private final long self;
  private final ChangeDigests digests;
  private final WholeHashes hashes;
  private final TableHashes tables;
  private final Peers peers;
  // True if another member has requested a comparison of the whole stores.
  private final AtomicBoolean wholeRequested = new AtomicBoolean();
  // First window that was not compared.
  private long next;
  // Differences without a majority that the last comparison found. Each is reported once.
  private List<Divergence> undecided = List.of();
  // True until the whole store was compared once.
  private boolean wholeWanted;
  // Term of the last applied entry at the last look.
  private long appliedTerm = Long.MAX_VALUE;
  // Newest revision that a voter is known to hash.
  private long newestChosen;

  /**
   * Creates the check of a member.
   *
   * @param self id of this member
   * @param wholeAtStart true to request a comparison of the whole stores at first
   */
  public DivergenceCheck(
      long self,
      ChangeDigests digests,
      WholeHashes hashes,
      TableHashes tables,
      Peers peers,
      boolean wholeAtStart) {
    this.self = self;
    this.digests = digests;
    this.hashes = hashes;
    this.tables = tables;
    this.peers = peers;
    this.wholeWanted = wholeAtStart;
  }

  /**
   * Compares what was finished since the last call. Waits for the others.
   *
   * @param members all members, with their roles
   * @param revision present revision of this member's store
   */
  public Optional<Divergence> run(List<Member> members, long revision) {
    List<Long> voters =
        members.stream().filter(member -> !member.getIsLearner()).map(Member::getID).toList();
    if (members.size() > 1) {
      tables.refresh();
    }
    List<DigestWindow> own = digests.windows(next);
    // A member that lags would otherwise have all others hash a later revision in each round.
    boolean whole = wholeWanted && newestChosen <= revision;
    DigestQuestion question = DigestQuestion.newBuilder().setFrom(next).setWhole(whole).build();
    List<PeerResponse> answers =
        voters.stream()
            .filter(voter -> voter != self)
            .map(voter -> ask(voter, question))
            .toList() // asks all before it waits for one
            .stream()
            .map(CompletableFuture::join) // never fails, and has a timeout
            .filter(answer -> answer.getDigestFormat() == ChangeDigests.FORMAT)
            .toList();
    newestChosen = answers.stream().mapToLong(PeerResponse::getHashRevision).max().orElse(0);
    answers.stream()
        .mapToLong(PeerResponse::getHashRevision)
        .filter(chosen -> chosen <= revision) // later ones when this member has them
        .forEach(hashes::choose);
    Majority majority = new Majority(voters.size(), voters.contains(self));
    List<TableHash> otherTables =
        answers.stream().flatMap(answer -> answer.getTablesList().stream()).toList();
    List<Divergence> found = new ArrayList<>();
    compareWrites(majority, own, answers).ifPresent(found::add);
    found.addAll(compareWhole(majority, answers));
    tables.compare(majority, otherTables).ifPresent(found::add);
    List<Divergence> known = undecided;
    undecided = found.stream().filter(difference -> !difference.wrongHere()).toList();
    return found.stream()
        .filter(difference -> !known.contains(difference))
        .max(Comparator.comparing(Divergence::wrongHere));
  }

  /**
   * Has the whole store compared if the member has missed more elections than the others remember.
   * Its log may then stem from another history, and only its data can show that.
   *
   * @param term present term of the member
   */
  public void noteTerms(long applied, long term) {
    long last = Math.min(appliedTerm, applied);
    if (last > 0 && term - last >= Leaderships.KNOWN_MAX) {
      hashes.forget();
      wholeWanted = true;
    }
    appliedTerm = applied;
  }

  /** Requests a comparison of the whole stores, which counts if this member leads. Thread-safe. */
  public void requestWhole() {
    wholeRequested.set(true);
  }

  /** Lets a leader choose the revision that all members hash, if that is due or was requested. */
  public void chooseRevision(long revision, boolean due, boolean leads) {
    if ((wholeRequested.getAndSet(false) || due) && leads) {
      hashes.choose(revision);
    }
  }

  /** Forgets the hashes of a store that was replaced. */
  public void storeReplaced() {
    hashes.forget();
    tables.forget();
  }

  private CompletableFuture<PeerResponse> ask(long member, DigestQuestion question) {
    return peers
        .ask(member, PeerRequest.newBuilder().setDigests(question), ANSWER_MAX)
        .exceptionally(failure -> PeerResponse.getDefaultInstance());
  }

  private Optional<Divergence> compareWrites(
      Majority majority, List<DigestWindow> own, List<PeerResponse> answers) {
    if (own.isEmpty()) {
      return Optional.empty();
    }
    List<List<DigestWindow>> others = new ArrayList<>();
    long finished = own.getLast().number();
    for (PeerResponse answer : answers) {
      List<DigestWindow> windows =
          answer.getDigestsList().stream()
              .map(digest -> new DigestWindow(digest.getWindow(), digest.getKeyspacesList()))
              .toList();
      others.add(windows);
      finished = Math.min(finished, windows.isEmpty() ? next - 1 : windows.getLast().number());
    }
    // The others are compared when all have finished them: a majority may be among those to come.
    long last = finished;
    Optional<Divergence> found =
        new DigestComparison(majority, digests::describe)
            .compare(own.stream().filter(window -> window.number() <= last).toList(), others);
    // A voter that is silent now may decide a difference later.
    boolean open = found.isPresent() && answers.size() < majority.others();
    if (!answers.isEmpty() && !open) {
      next = last + 1;
    }
    return found;
  }

  private List<Divergence> compareWhole(Majority majority, List<PeerResponse> answers) {
    List<Divergence> found = new ArrayList<>();
    for (RevisionHash own : hashes.hashes()) {
      List<Integer> others =
          answers.stream()
              .flatMap(answer -> answer.getHashesList().stream())
              .filter(hash -> hash.getRevision() == own.getRevision())
              .filter(hash -> hash.getCompactRevision() == own.getCompactRevision())
              .map(RevisionHash::getHash)
              .toList();
      wholeWanted &= others.isEmpty();
      majority
          .against(own.getHash(), others)
          .map(
              other ->
                  new Divergence(
                      "revision=" + own.getRevision(),
                      List.of(Keyspace.CURRENT, Keyspace.VERSIONS),
                      other.right()))
          .ifPresent(found::add);
    }
    return found;
  }

  /** Returns this member's answer to the same question of another one. */
  public PeerResponse.Builder answer(DigestQuestion question) {
    if (question.getWhole()) {
      requestWhole();
    }
    PeerResponse.Builder answer =
        PeerResponse.newBuilder()
            .setDigestFormat(ChangeDigests.FORMAT)
            .addAllTables(tables.hashes())
            .addAllHashes(hashes.hashes())
            .setHashRevision(hashes.revision());
    digests
        .windows(question.getFrom())
        .forEach(
            window ->
                answer.addDigests(
                    WriteDigests.newBuilder()
                        .setWindow(window.number())
                        .addAllKeyspaces(window.digests())));
    return answer;
  }
}
