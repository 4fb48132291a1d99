package io.metastore.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.member.ClusterVersion;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberCommand;
import io.metastore.raft.log.Followers;
import io.metastore.raft.options.ClusterOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
    List<Member> members = new ArrayList<>();
    Map<Long, Long> silentMillis = new HashMap<>();
    for (long id = 1; id <= voters; id++) {
      members.add(Member.newBuilder().setID(id).setName("n" + id).build());
      silentMillis.put(id, id > voters - down ? 60_000L : 0L);
    }
    MemberChecks checks =
        new MemberChecks(
            new LeadersLog(new Followers(silentMillis, Map.of())),
            () -> 1,
            ClusterVersion.NEWEST::number,
            1,
            new ClusterOptions(Map.of(), "token", false, false, true, strict, 1),
            Duration.ofSeconds(1));
    assertEquals(outcome, add(checks, members, false));
    assertEquals(outcome, add(checks, members, true));
  }

  private static String add(MemberChecks checks, List<Member> members, boolean learner) {
    try {
      checks.check(
          members,
          MemberCommand.newBuilder().setAdd(Member.newBuilder().setIsLearner(learner)).build());
      return "accepted";
    } catch (MetastoreException e) {
      return e.code().name();
    }
  }

  /** Log of a leader that knows nothing but its followers. */
  private record LeadersLog(Followers followers) implements ClusterLog {
    @Override
    public boolean hasPeerPort() {
      return true;
    }

    @Override
    public Configuration configuration() {
      throw new UnsupportedOperationException();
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
    public boolean isNew() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long roleMillis() {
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
}
