package io.metastore.defects;

import static io.metastore.defects.Messages.at;
import static io.metastore.defects.Messages.heartbeat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Defects of candidates, and of the thread that makes a follower one. */
@Tag("nightly")
class ElectionDefectsIT {
  @AutoClose private final Group group = new Group();

  /**
   * {@code LeaderElection} synchronizes on its adapter of the server instead of the server. So it
   * writes term and vote beside a thread that grants a vote, and the older pair may stay on disk.
   */
  @Test
  void aCandidateRaisesItsTermWithoutTheServersMonitor() throws Exception {
    Server a = group.start("a", "abc");
    a.peers.votes.put("b", Peers::grant);
    synchronized (a.division) {
      a.timeOut();
      Defect.shownSoon(() -> a.info().getCurrentTerm() == 1, "Candidacy.withdraw");
    }
  }

  /** The term then has two leaders. */
  @Test
  void aCandidateThatPausesAfterItsVictoryLeadsALaterTermWithoutAVote() throws Exception {
    Server a = group.start("a", "abc");
    CompletableFuture<RequestVoteRequestProto> asked = new CompletableFuture<>();
    CompletableFuture<Void> answer = new CompletableFuture<>();
    a.peers.votes.put(
        "b",
        request -> {
          if (!request.getPreVote()) {
            asked.complete(request);
            answer.join();
          }
          return Peers.grant(request);
        });
    a.timeOut();
    assertEquals(1, Threads.get(asked).getCandidateTerm());
    a.peers.votes.clear();
    Thread winner =
        a.threads("LeaderElection").stream()
            .filter(thread -> thread.getName().matches(".*LeaderElection\\d+"))
            .findFirst()
            .orElseThrow();

    // The monitor stands for a pause of the thread that has won term 1.
    synchronized (a.division) {
      answer.complete(null);
      Threads.await("the votes are counted", () -> Threads.waitsForMonitor(winner, a.division));
      // The reply waits for the paused thread.
      var _ = a.send(heartbeat("c", 2).setPreviousLog(at(2, 0)));
      assertEquals("c", a.info().getLeaderId().toString());
      a.timeOut();
    }
    Threads.await("the paused thread has ended", () -> !winner.isAlive());
    Defect.shown(a.info().isLeader() && a.info().getCurrentTerm() == 2, "Candidacy.withdraw");
  }

  @Test
  void aCandidateThatCannotWriteItsTermNeitherTriesAgainNorStops() throws Exception {
    Server a = group.start("a", "abc");
    Files.createDirectories(a.folder().resolve("raft-meta.tmp/obstacle"));
    a.peers.votes.put("b", Peers::grant);
    a.timeOut();

    Defect.shownSoon(
        () -> a.threads("LeaderElection").isEmpty() && a.info().isCandidate() && a.info().isAlive(),
        "AtomicFileOutputStream.watch");
  }

  /** It sleeps for whole timeouts, so a message early in one of them costs nearly two. */
  @Test
  void aFollowerNoticesALostLeaderLate() throws Exception {
    long timeoutMillis = 600;
    group.setElectionTimeout(TimeDuration.valueOf(timeoutMillis, TimeUnit.MILLISECONDS));
    Server a = group.start("a", "abc");
    boolean late = false;
    // A pause of this thread can move the last message to the end of a timeout.
    for (int attempt = 0; attempt < 10 && !late; attempt++) {
      Threads.await("a candidate", a.info()::isCandidate);
      a.take(heartbeat("b", 1));
      Threads.await(
          "a part of the timeout has passed",
          () -> a.info().getRoleInfoProto().getRoleElapsedTimeMs() > timeoutMillis / 6);
      long lastMessage = System.nanoTime();
      a.take(heartbeat("b", 1));
      Threads.await("a candidate", a.info()::isCandidate);
      late = Duration.ofNanos(System.nanoTime() - lastMessage).toMillis() > timeoutMillis * 3 / 2;
    }
    Defect.shown(late, "FollowerState's own timer");
  }
}
