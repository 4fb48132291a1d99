package io.metastore.raft.autopilot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.backup.BackupPlan;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LastEntry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member that has left a note, and returns while the archive's disk is not mounted. */
final class StopNotesTest {
  private static final long CLUSTER = 7;
  private static final List<StopNote> NOTES =
      List.of(
          new StopNote(
              1, 6, LastEntry.newBuilder().setTerm(5).setIndex(40).build(), List.of(1L, 2L, 3L)));

  @TempDir private Path temp;

  @BeforeEach
  void stop() throws IOException {
    Files.createDirectory(temp.resolve("archive"));
    start("returning").announce(CLUSTER, NOTES.getFirst());
  }

  private StopNotes start(String instance) throws IOException {
    return new StopNotes(
        Files.createDirectories(temp.resolve(instance)),
        BackupPlan.archive(temp.resolve("archive").toUri()));
  }

  private void unmount() throws IOException {
    Files.move(temp.resolve("archive"), temp.resolve("away"));
  }

  private void mount() throws IOException {
    Files.move(temp.resolve("away"), temp.resolve("archive"));
  }

  @Test
  void itDeletesItsNoteWhenTheDiskIsBack() throws IOException {
    unmount();
    StopNotes running = start("returning");
    assertThrows(IOException.class, () -> running.withdraw(CLUSTER, 1));
    assertFalse(running.tidy());
    mount();
    assertEquals(NOTES, running.of(CLUSTER));

    assertTrue(running.tidy());

    assertEquals(List.of(), running.of(CLUSTER));
  }

  @Test
  @Tag("long")
  @DisabledOnOs(OS.WINDOWS)
  void aCallThatNoInterruptEndsDelaysItOnlyBriefly() throws Exception {
    // The opening of a pipe blocks in the kernel, like a call to a silent file server.
    Path pipe = temp.resolve("returning/recovery-note");
    Files.delete(pipe);
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    try {
      assertFalse(assertTimeoutPreemptively(Duration.ofSeconds(30), start("returning")::tidy));
    } finally {
      new RandomAccessFile(pipe.toFile(), "rw").close();
    }
  }

  @Test
  void aClaimThatItHasSeenHoldsUntilTheArchiveShowsItsEnd() throws IOException {
    StopNotes other = start("other");
    assertTrue(other.claim(CLUSTER, 3, NOTES));
    Optional<Location> claim = start("returning").withdraw(CLUSTER, 1);
    assertTrue(claim.isPresent());

    unmount();
    assertThrows(IOException.class, () -> start("returning").withdraw(CLUSTER, 1));
    assertEquals(claim, start("returning").seenClaim(CLUSTER));

    mount();
    assertTrue(other.tidy());
    assertEquals(Optional.empty(), start("returning").withdraw(CLUSTER, 1));
    assertEquals(Optional.empty(), start("returning").seenClaim(CLUSTER));
  }
}
