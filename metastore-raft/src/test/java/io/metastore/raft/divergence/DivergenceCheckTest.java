package io.metastore.raft.divergence;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.apply.PublishedStore;
import io.metastore.core.digest.ChangeDigests;
import io.metastore.core.message.DigestQuestion;
import io.metastore.core.message.HashKVResponse;
import io.metastore.core.message.Member;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.message.RevisionHash;
import io.metastore.core.message.TableHash;
import io.metastore.core.message.WriteDigests;
import io.metastore.raft.Nodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Comparisons of member 1 with two others, whose answers the test gives. */
final class DivergenceCheckTest {
  private static final long REVISION = 5;
  private static final List<Member> MEMBERS =
      LongStream.of(1, 2, 3).mapToObj(id -> Member.newBuilder().setID(id).build()).toList();

  private final ChangeDigests digests = new ChangeDigests(0);
  private final Map<Long, PeerResponse> answers = new HashMap<>();
  // Next readings of the clock, which shows an hour after them.
  private final Queue<Duration> clock = new ArrayDeque<>(List.of(Duration.ZERO));
  private StorageEngine engine;
  private PublishedStore store;
  private DivergenceCheck check;

  @BeforeEach
  void open(@TempDir Path temp) {
    engine = Nodes.provider("memory").open(StorageOptions.of(temp));
    store = PublishedStore.open(engine);
    HashKVResponse own = HashKVResponse.newBuilder().setHashRevision(REVISION).setHash(1).build();
    check =
        new DivergenceCheck(
            1,
            digests,
            new WholeHashes(revision -> completedFuture(own)),
            new TableHashes(
                store,
                digests,
                () -> requireNonNullElse(clock.poll(), Duration.ofHours(1)).toNanos()),
            (member, question, timeout) ->
                completedFuture(answers.getOrDefault(member, PeerResponse.getDefaultInstance())),
            false);
  }

  @AfterEach
  void close() {
    store.close();
    engine.close();
  }

  private void answer(long member, PeerResponse.Builder answer) {
    answers.put(member, answer.setDigestFormat(ChangeDigests.FORMAT).build());
  }

  private Optional<Boolean> wrongHere() {
    return check.run(MEMBERS, REVISION).map(Divergence::wrongHere);
  }

  private void assertDecidedLate(PeerResponse.Builder different) {
    answer(2, different);
    assertEquals(Optional.of(false), wrongHere());
    assertEquals(Optional.empty(), wrongHere(), "reported once");
    answer(3, different);
    assertEquals(Optional.of(true), wrongHere());
  }

  private static PeerResponse.Builder users(long index) {
    return PeerResponse.newBuilder()
        .addTables(
            TableHash.newBuilder()
                .setKeyspace("AUTH")
                .setFromIndex(index)
                .setToIndex(index)
                .setHash(2));
  }

  @Test
  void aLateHashOfTheKeysDecidesADifference() {
    assertDecidedLate(
        PeerResponse.newBuilder()
            .setHashRevision(REVISION)
            .addHashes(RevisionHash.newBuilder().setRevision(REVISION).setHash(2)));
  }

  @Test
  void aMemberThatHasMissedMoreElectionsThanAreRememberedAsksForTheWholeHash() {
    List<Boolean> asked = new ArrayList<>();
    DivergenceCheck returned =
        new DivergenceCheck(
            4,
            digests,
            new WholeHashes(revision -> completedFuture(HashKVResponse.getDefaultInstance())),
            new TableHashes(store, digests, () -> 0),
            (member, question, timeout) -> {
              asked.add(question.getDigests().getWhole());
              return completedFuture(PeerResponse.getDefaultInstance());
            },
            false);
    // The member catches up between two looks.
    for (long term : List.of(1000L, 1255L, 1511L)) {
      returned.noteTerms(term, term);
      assertEquals(Optional.empty(), returned.run(MEMBERS.subList(0, 1), REVISION));
    }
    assertEquals(List.of(false, false, true), asked);
  }

  @Test
  void aMemberThatLagsAsksForNoFurtherHashOfTheWholeStore() {
    List<Boolean> asked = new ArrayList<>();
    var hashes = new WholeHashes(revision -> completedFuture(HashKVResponse.getDefaultInstance()));
    var later = PeerResponse.newBuilder().setDigestFormat(ChangeDigests.FORMAT).setHashRevision(9);
    DivergenceCheck lagging =
        new DivergenceCheck(
            4,
            digests,
            hashes,
            new TableHashes(store, digests, () -> 0),
            (member, question, timeout) -> {
              asked.add(question.getDigests().getWhole());
              return completedFuture(later.build());
            },
            true);
    for (long revision = 7; revision <= 9; revision++) {
      assertEquals(Optional.empty(), lagging.run(MEMBERS.subList(0, 1), revision));
    }
    assertEquals(List.of(true, false, true), asked);
    assertEquals(9, hashes.revision());
  }

  @Test
  void onlyALeaderHashesOnRequestAndAnswersWithTheHashUntilItsStoreIsReplaced() {
    DigestQuestion whole = DigestQuestion.newBuilder().setWhole(true).build();
    assertEquals(0, check.answer(whole).getHashRevision());
    check.chooseRevision(REVISION, /* due= */ false, /* leads= */ false);
    check.chooseRevision(REVISION, /* due= */ false, /* leads= */ true);
    assertEquals(0, check.answer(whole).getHashRevision(), "a follower drops the request");

    check.chooseRevision(REVISION, /* due= */ false, /* leads= */ true);
    assertEquals(
        List.of(RevisionHash.newBuilder().setRevision(REVISION).setHash(1).build()),
        check.answer(whole).getHashesList());

    check.storeReplaced();
    assertEquals(List.of(), check.answer(whole).getHashesList());
  }

  @Test
  void aLateDigestDecidesADifference() {
    digests.begin(1, 1);
    digests.begin(ChangeDigests.WINDOW_ENTRIES, 1);
    assertDecidedLate(
        PeerResponse.newBuilder()
            .addDigests(WriteDigests.newBuilder().addAllKeyspaces(Collections.nCopies(6, 2L))));
  }

  @Test
  void aLateHashOfATableDecidesADifference() {
    assertDecidedLate(users(0));
  }

  @Test
  void aPauseOfTheProcessDoesNotSuspendTheComparisonOfTables() {
    clock.add(Duration.ZERO); // the tables are read from now on until an hour later
    digests.begin(1, 1);
    digests.delete(Keyspace.AUTH, new byte[1]);
    assertEquals(Optional.empty(), wrongHere());

    digests.restart(0);
    assertDecidedLate(users(0));
  }

  @Test
  void tablesAtOtherLogIndexesAreNotCompared() {
    answer(2, users(1));
    answer(3, users(1));
    assertEquals(Optional.empty(), wrongHere());
  }

  @Test
  void aTableThatIsBeingWrittenIsNotCompared() {
    digests.begin(1, 1);
    digests.delete(Keyspace.AUTH, new byte[1]);
    answer(2, users(0));
    answer(3, users(0));
    assertEquals(Optional.empty(), wrongHere());
  }
}
