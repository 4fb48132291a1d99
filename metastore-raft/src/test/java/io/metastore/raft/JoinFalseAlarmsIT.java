package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.raft.lifecycle.Startup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives all members of a fixed list a false reason to make room for another member. */
@Tag("faults")
@Timeout(300)
final class JoinFalseAlarmsIT {
  private static final List<String> NAMES = List.of("a", "b", "c");
  @TempDir private Path temp;

  @Test
  void allFoundersSeemNewAndFindAnotherCluster() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http")) {
      List<Metastore> stores =
          NAMES.stream().map(name -> members.open(members.founder(name, "a", "b", "c"))).toList();
      for (Metastore store : stores) {
        EmbeddedMembers.write(store);
      }
      members.stop("a", "b", "c");
      members.open(members.founder("other", "other")).put("other", "v");
      for (String name : NAMES) {
        Files.deleteIfExists(temp.resolve(name).resolve(Startup.JOINED));
      }

      for (Metastore store :
          NAMES.stream()
              .map(name -> members.open(members.joiner(name, members.url("other"))))
              .toList()) {
        EmbeddedMembers.awaitWritten(store);
        EmbeddedMembers.awaitVoters(store, 3);
      }
    }
  }

  @Test
  void newReplicasClaimTheNamesOfAllMembers() throws Exception {
    try (EmbeddedMembers members = new EmbeddedMembers(temp, "http");
        Metastore voter = members.open(members.founder("a", "a"));
        Metastore replica = replica(members, "r", "r").open()) {
      EmbeddedMembers.write(replica);
      List<Long> ids = voter.admin().members().stream().map(ClusterMember::id).toList();

      Map.of("a", "is no replica", "r", "still runs")
          .forEach(
              (name, reason) -> {
                String refusal =
                    assertThrows(
                            MetastoreException.class,
                            replica(members, name, "second-" + name)::open)
                        .toString();
                assertTrue(refusal.contains(reason), refusal);
              });

      assertEquals(ids, voter.admin().members().stream().map(ClusterMember::id).toList());
      EmbeddedMembers.awaitWritten(replica);
    }
  }

  private EmbeddedSetup replica(EmbeddedMembers members, String name, String place) {
    return Metastore.embedded(temp.resolve(place))
        .asMember(name, members.url(place), EmbeddedMembers.TOKEN)
        .asReplicaOf(members.url("a"))
        .withRequestTimeout(Nodes.TIMEOUT);
  }
}
