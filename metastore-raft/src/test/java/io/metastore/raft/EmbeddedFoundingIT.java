package io.metastore.raft;

import static io.metastore.raft.EmbeddedMembers.awaitVoters;
import static io.metastore.raft.EmbeddedMembers.awaitWritten;
import static io.metastore.raft.EmbeddedMembers.until;
import static io.metastore.raft.EmbeddedMembers.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Embedded members that start without data, and list the members of their cluster. */
class EmbeddedFoundingIT {
  /** Time for several elections. On a slow machine a test may miss a fault, but does not fail. */
  private static final Duration ELECTIONS = TestCluster.ELECTION.multipliedBy(5);

  @TempDir private Path temp;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoEmptyMembersOfThreeFoundNoClusterAndOutvoteNoData(boolean mayJoin) throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Function<String, Metastore> open =
          name ->
              members.open(mayJoin ? members.ofThree(name) : members.founder(name, "a", "b", "c"));
      Metastore a = open.apply("a");
      var _ = List.of(open.apply("b"), open.apply("c"));
      write(a);
      members.stop("a", "b", "c");
      members.empty("b");
      members.empty("c");

      Metastore b = open.apply("b").withTimeout(ELECTIONS);
      var _ = open.apply("c");
      assertThrows(UnavailableException.class, () -> b.get("k"));
      var _ = open.apply("a");
      assertThrows(UnavailableException.class, () -> b.get("k"));
    }
  }

  @Test
  void anEmptyMemberThatStartsFirstFindsItsRestoredCluster() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Path backup = temp.resolve("backup");
      Metastore origin = members.open(members.founder("origin", "origin"));
      write(origin);
      origin.admin().saveSnapshot(backup);
      Metastore c = members.open(members.ofThree("c"));
      long founder = c.status().member().id();
      for (String name : List.of("a", "b")) {
        members.options(members.ofThree(name)).restoreSnapshot(backup);
        members.open(members.ofThree(name));
      }

      awaitWritten(c);
      assertEquals(founder, c.status().member().id());
    }
  }

  @Test
  void aRemovedFounderThatStartsFirstAndEmptyJoinsUnderANewId() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Metastore a = members.open(members.ofThree("a"));
      members.open(members.ofThree("b"));
      long founder = members.open(members.ofThree("c")).status().member().id();
      awaitVoters(a, 3);
      write(a);
      members.stop("c");
      until(
          "the removal",
          () -> {
            if (a.admin().members().size() == 3) {
              a.admin().removeMember(founder);
            }
            return true;
          });
      members.stop("a", "b");
      members.empty("c");

      Metastore c = members.open(members.ofThree("c"));
      members.open(members.ofThree("a"));
      members.open(members.ofThree("b"));

      awaitWritten(c);
      awaitVoters(c, 3);
      assertNotEquals(founder, c.status().member().id());
    }
  }

  @Test
  void aFounderThatDoesNotFitARunningClusterIsToldToJoin() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      Metastore early = members.open(members.founder("b", "a", "b"));
      write(members.open(members.founder("a", "a")));

      members.assertRefused("Member.joining", members.founder("c", "a", "c"));
      until("the end of the founder", () -> early.failure().isPresent());
      RefusedException refusal = assertThrows(RefusedException.class, () -> early.get("k"));
      assertTrue(refusal.toString().contains("Member.joining"), refusal::toString);

      members.stop("b");
      awaitWritten(members.open(members.joiner("b", members.url("a"))));
    }
  }
}
