package io.metastore.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Administration;
import io.metastore.api.backup.BackupPlan;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.RecoveryState;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberFiles;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.directory.SetAside;
import io.metastore.raft.lifecycle.Startup;
import io.metastore.raft.ratis.file.SealedFile;
import io.metastore.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives all instances at once a false reason to change the members, or to give up their data. */
@Tag("faults")
@Timeout(300)
final class MembershipFalseAlarmsIT {
  @TempDir private Path temp;
  @TempDir private Path archive;
  private Instances all;

  @BeforeEach
  void create() throws Exception {
    all = new Instances(temp);
    all.settings = all.settings.withMinVoters(3).withRecoveryCode("r0123456789abcdef");
    all.adjustment =
        setup -> setup.backingUp(BackupPlan.archive(archive.toUri()).restoringLostCluster());
    all.start("a", "b", "c");
    all.awaitMembers(3, 0);
    Await.answer("a put", () -> all.store("a").put("kept", "v"));
  }

  @AfterEach
  void close() {
    all.close();
  }

  private Set<Long> ids() {
    return all.names().stream()
        .map(name -> all.node(name).consensus().memberId())
        .collect(Collectors.toSet());
  }

  private void assertWhole() {
    for (String name : all.names()) {
      assertTrue(Await.answer("a get", () -> all.store(name).get("kept")).isPresent(), name);
      long revision = Await.answer("a put", () -> all.store(name).put(name, "v")).revision();
      assertTrue(revision < 1000, "a recovery or a restore has raised the revision");
      assertFalse(SetAside.wasUsed(temp.resolve(name)), name);
    }
    all.awaitMembers(3, all.names().size() - 3);
  }

  @Test
  void allSeemLostToEachOther() throws Exception {
    all.start("spare");
    Set<Long> ids = ids();
    all.names().forEach(name -> all.node(name).ignore(ids));
    for (String name : all.names()) {
      all.awaitCode(name);
    }
    all.names().forEach(name -> all.node(name).ignore(Set.of()));

    assertWhole();
  }

  @Test
  void allSeemToLeaveForGood() throws Exception {
    Set<Long> ids = ids();
    for (String name : all.names()) {
      all.stop(List.of(name));
    }
    all.start("a", "b", "c");
    assertEquals(ids, ids());
    assertWhole();

    all.settings = all.settings.withMinVoters(1);
    for (int round = 0; round < 2; round++) {
      all.stop(all.names());
      all.start("a", "b", "c");
    }
    assertWhole();
  }

  @Test
  void allAreRemovedAlthoughTheyRun() throws Exception {
    for (String name : all.names()) {
      long id = all.node(name).consensus().memberId();
      Administration other = all.store(name.equals("a") ? "b" : "a").admin();
      Await.until("the removal of " + name, () -> isRemoved(other, id));
      all.awaitMembers(3, 0);
    }
    assertWhole();
  }

  private static boolean isRemoved(Administration admin, long id) {
    try {
      admin.removeMember(id);
      return true;
    } catch (MetastoreException e) {
      return e.code() == ErrorCode.MEMBER_NOT_FOUND;
    }
  }

  @Test
  void allDirectoriesSeemUnfinished() throws Exception {
    Set<Long> ids = ids();
    List<String> names = all.names();
    all.crash(names);
    for (String name : names) {
      Path directory = temp.resolve(name);
      long id = DataDirectory.owner(directory).orElseThrow().memberId();
      Files.delete(directory.resolve(Startup.JOINED));
      Files.createFile(directory.resolve("unfinished-restore"));
      var state = RecoveryState.newBuilder().setFormerMember(id).setProvisional(true);
      SealedFile.write(directory.resolve(MemberFiles.RECOVERY), state.build().toByteArray());
    }
    all.start("a", "b", "c");

    assertEquals(ids, ids());
    assertWhole();
  }

  @Test
  void allSeemToBeNewcomers() throws Exception {
    Set<Long> ids = ids();
    List<String> names = all.names();
    all.crash(names);
    for (String name : names) {
      DataDirectory.Identity own = DataDirectory.owner(temp.resolve(name)).orElseThrow();
      ClusterNote.NEWCOMER.write(
          temp.resolve(name), own.clusterId(), MemberIds.hex(own.memberId()));
    }
    all.start("a", "b", "c");

    assertEquals(ids, ids());
    assertWhole();
  }
}
