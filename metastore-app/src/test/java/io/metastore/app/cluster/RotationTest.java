package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.support.rotation.Rotation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
final class RotationTest {
  private static final LocalDate DAY = LocalDate.of(2026, 12, 24);

  @TempDir private Path temp;

  private static Set<FaultRun.Trouble> allKinds() {
    Set<FaultRun.Trouble> all = new HashSet<>(StallFault.all());
    Stream.<FaultRun.Trouble[]>of(
            ClientFault.values(),
            ClockFault.values(),
            DiskFault.values(),
            LineFault.values(),
            MemberFault.values(),
            MembershipFault.values(),
            NetworkFault.values(),
            PipelineFault.values())
        .forEach(kinds -> all.addAll(Arrays.asList(kinds)));
    return all;
  }

  private Path repository() throws Exception {
    assumeTrue(Rotation.git(temp, "init", "repository").isPresent(), "apt install git");
    return temp.resolve("repository");
  }

  private static void commit(Path repository) throws Exception {
    assertTrue(
        Rotation.git(
                repository,
                "-c",
                "user.name=Test",
                "-c",
                "user.email=test@example.org",
                "commit",
                "--allow-empty",
                "--no-gpg-sign",
                "--no-verify",
                "--message=Change nothing")
            .isPresent());
  }

  @Test
  void thirteenCommitsCoverAllKindsForEachEngineAndSevenForBoth() throws Exception {
    Path repository = repository();
    Set<FaultRun.Trouble> one = new HashSet<>();
    Set<FaultRun.Trouble> other = new HashSet<>();
    Set<FaultRun.Trouble> both = new HashSet<>();
    for (int commits = 1; commits <= 13; commits++) {
      commit(repository);
      long rotation = Rotation.of(repository, DAY).number();
      one.addAll(FaultKinds.of(rotation, false));
      other.addAll(FaultKinds.of(rotation, true));
      if (commits == 7) {
        both.addAll(one);
        both.addAll(other);
      }
    }
    assertEquals(allKinds(), one);
    assertEquals(allKinds(), other);
    assertEquals(allKinds(), both);
  }

  @Test
  void twiceAsManyCommitsCoverAllKindsForGrpc() {
    Set<FaultRun.Trouble> met = new HashSet<>();
    for (long rotation = 101; rotation <= 126; rotation++) {
      met.addAll(FaultKinds.halfOf(rotation));
    }
    assertEquals(allKinds(), met);
  }

  @Test
  void aCommitHasTheSameRotationOnEveryDay() throws Exception {
    Path repository = repository();
    commit(repository);
    assertEquals(Rotation.of(repository, DAY), Rotation.of(repository, DAY.plusDays(1)));
  }

  @Test
  void shallowClonesOfTwoCommitsDiffer() throws Exception {
    Path repository = repository();
    for (String clone : Set.of("first", "second")) {
      commit(repository);
      assertTrue(
          Rotation.git(temp, "clone", "--depth=1", "file://" + repository, clone).isPresent());
    }
    assertNotEquals(
        Rotation.of(temp.resolve("first"), DAY), Rotation.of(temp.resolve("second"), DAY));
  }

  @Test
  void aSourceArchiveRotatesDailyAlsoWithinAnotherRepository() throws Exception {
    Path repository = repository();
    commit(repository);
    Path sources = Files.createDirectory(repository.resolve("sources"));
    assertEquals(
        Rotation.of(sources, DAY).number() + 1, Rotation.of(sources, DAY.plusDays(1)).number());
  }
}
