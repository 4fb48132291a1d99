package io.metastore.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.raft.log.Followers;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberChecksTest {
  @ParameterizedTest
  @CsvSource({
    "1,0,true,accepted", "2,0,true,accepted", "3,0,true,accepted", "3,1,true,UNHEALTHY",
    "3,1,false,accepted", "4,1,true,accepted", "5,1,true,accepted", "5,2,true,UNHEALTHY"
  })
  @DisplayName("80: a voter or a learner is added if those that answer stay a majority")
  void anAdditionNeedsAMajorityWithTheNewMember(
      int voters, int down, boolean strict, String outcome) {
    for (boolean learner : List.of(false, true)) {
      MemberCommand.Builder addition =
          MemberCommand.newBuilder().setAdd(Member.newBuilder().setIsLearner(learner));
      assertEquals(outcome, check("h".repeat(voters - down) + "-".repeat(down), strict, addition));
    }
  }

  @ParameterizedTest
  @CsvSource({"1000,accepted", "300000,REQUEST_TOO_LARGE"})
  void theUrlsOfAllMembersHaveALimit(int length, String outcome) {
    Member member = Member.newBuilder().addPeerURLs("http://" + "h".repeat(length)).build();
    assertEquals(outcome, check("hhh", true, MemberCommand.newBuilder().setAdd(member)));
    assertEquals(outcome, check("hhh", true, MemberCommand.newBuilder().setUpdate(member)));
  }

  @ParameterizedTest
  @CsvSource({
    "hh,2,accepted", "hhh,2,accepted", "hh-,3,accepted", "hh-,2,UNHEALTHY", "hh-,1,UNHEALTHY",
    "hhb,2,UNHEALTHY", "hhb,3,accepted", "hhh-,2,accepted", "hhh--,2,UNHEALTHY", "hhh--,5,accepted"
  })
  void aRemovalNeedsAHealthyMajorityOfThoseThatStay(String voters, long gone, String outcome) {
    assertEquals(outcome, check(voters, true, MemberCommand.newBuilder().setRemove(gone)));
  }

  @ParameterizedTest
  @CsvSource({
    "hh-H,2,true,UNHEALTHY",
    "hh-H,2,false,UNHEALTHY",
    "hh-h,2,true,accepted",
    "hh-,2,false,accepted",
    "hhhB,2,true,accepted",
    "hh-B,4,true,accepted"
  })
  void aRemovalDoesNotCountOnAVoterThatLacksItsVote(
      String voters, long gone, boolean strict, String outcome) {
    assertEquals(outcome, check(voters, strict, MemberCommand.newBuilder().setRemove(gone)));
  }

  @ParameterizedTest
  @CsvSource({
    "hH,'',true",
    "hB,'',false",
    "hhB,'',true",
    "hhhB,'',false",
    "hhhH,'',true",
    "hh?,'',false",
    "hB,promoted,true",
    "h?,promoted,false"
  })
  void aNewVoterCatchesUpBeforeItsVoteEnlargesTheQuorum(String voters, String name, boolean votes) {
    MemberChecks checks = checks(log(voters), true);
    Member last = Member.newBuilder().setID(voters.length()).setName(name).build();
    assertEquals(votes, checks.mayVote(last, checks.beginRound()));
  }

  /**
   * A letter for each voter, the leader first: healthy, behind, or crashed a moment ago. H, B and ?
   * are the same for a voter that lacks its vote.
   */
  private static LeadersLog log(String voters) {
    List<Member> members = new ArrayList<>();
    Map<Long, Long> silentMillis = new HashMap<>();
    Map<Long, Long> match = new HashMap<>();
    Set<Long> answered = new HashSet<>();
    for (int i = 0; i < voters.length(); i++) {
      long id = i + 1L;
      members.add(
          Member.newBuilder()
              .setID(id)
              .setName("n" + id)
              .setIsLearner("HB?".indexOf(voters.charAt(i)) >= 0)
              .build());
      silentMillis.put(id, 0L);
      match.put(id, "bB".indexOf(voters.charAt(i)) >= 0 ? 99L : 100L);
      if ("-?".indexOf(voters.charAt(i)) < 0) {
        answered.add(id);
      }
    }
    return new LeadersLog(members, new Followers(silentMillis, match), answered);
  }

  private static MemberChecks checks(ClusterLog log, boolean strict) {
    return new MemberChecks(
        log,
        () -> 100,
        1,
        new ClusterOptions(
            Map.of(), "token", ClusterEntry.FOUND, ClusterOptions.Recovery.NONE, true, strict, 1),
        Duration.ofHours(1));
  }

  private static String check(String voters, boolean strict, MemberCommand.Builder change) {
    LeadersLog log = log(voters);
    MemberChecks checks = checks(log, strict);
    List<Member> table =
        log.members().stream().map(member -> member.toBuilder().clearIsLearner().build()).toList();
    try {
      return checks.accepts(table, change.build(), checks.begin(System.nanoTime()))
          ? "accepted"
          : "undecided";
    } catch (MetastoreException e) {
      return e.code().name();
    }
  }

  /** Log of a leader that knows nothing but its followers. */
  private record LeadersLog(List<Member> members, Followers followers, Set<Long> answered)
      implements ClusterLog {
    @Override
    public Set<Long> answeredSince(long nanos) {
      return answered;
    }

    @Override
    public boolean hasPeerPort() {
      return true;
    }

    @Override
    public Configuration configuration() {
      return new Configuration(members, false, true);
    }

    @Override
    public List<Member> voters() {
      return members.stream().filter(member -> !member.getIsLearner()).toList();
    }

    @Override
    public boolean isMember() {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<Member> indispensable() {
      return List.of();
    }

    @Override
    public boolean isBeingRemoved() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isLeaderReady() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Void> allApplied() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isNew() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isUnreachable() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void updateAddresses(List<Member> members) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void change(Configuration from, List<Member> to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Boolean> transfer(long transferee, Duration timeout) {
      throw new UnsupportedOperationException();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "http://my_store:1, true",
    "https://stack_store.1.8f3kq:1, true",
    "unix://localhost:1, true",
    "unixs:///run/a, true",
    "http://my_store, false",
    "http://my_store:0, false",
    "http://my_store:65536, false",
    "http://my_store:1/a, false",
    "unix:a, false",
    "ftp://a:1, false",
  })
  void memberIsAddedWithUrlsThatLeadSomewhere(String url, boolean valid) {
    if (valid) {
      assertEquals(List.of(URI.create(url)), MemberChecks.urls(List.of(url)));
    } else {
      assertThrows(MetastoreException.class, () -> MemberChecks.urls(List.of(url)));
    }
  }
}
