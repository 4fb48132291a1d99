package io.metastore.raft.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.target.BackupTarget;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LastEntry;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The archive's folder with each {@link StopNote}, and with the claims of members that take over.
 *
 * <p>A member that takes over writes its claim, and then reads the notes. A member that returns
 * deletes its note, and then looks for claims. So at least one of the two notices the other.
 *
 * <p>Thread-safe.
 */
final class StopNotes {
  private static final String NOTE = ".stopped";
  private static final String CLAIM = ".takeover";
  private static final String TRIAL = ".trial";

  private static final Duration STOP_MAX = Duration.ofSeconds(2);
  private static final Duration START_MAX = Duration.ofSeconds(5);
  private static final Duration CLAIM_MAX = Duration.ofMinutes(1);
  private static final Duration CANCEL_MAX = Duration.ofSeconds(1);

  private final Location folder;
  // Has the name of the file that this instance may have in the folder.
  private final Path reminder;
  // Has the name of another member's claim, for as long as the last look has shown it.
  private final Path seenClaim;
  private final ReentrantLock changing = new ReentrantLock();
  // Guarded by changing.
  private boolean stopped;

  StopNotes(Path directory, BackupPlan archive) {
    // Hidden, because scripts take the last name in an archive for its newest series.
    folder = Location.of(archive.target()).resolve(".stops");
    reminder = directory.resolve("recovery-note");
    seenClaim = directory.resolve("recovery-claim");
  }

  /** Leaves the note of an orderly stop, unless the archive would not let it be withdrawn. */
  void announce(long cluster, StopNote note) throws IOException {
    String text =
        Stream.concat(
                Stream.of(note.term(), note.end().getTerm(), note.end().getIndex()),
                note.voters().stream())
            .map(Long::toHexString)
            .collect(Collectors.joining(" ", "", "\n"));
    within(
        STOP_MAX,
        () -> {
          stopped = true;
          deleteOwnFile();
          Location trial = folder.resolve(name(cluster, note.member(), TRIAL));
          try (BackupTarget.Upload upload = trial.write()) {
            upload.complete();
          }
          trial.delete();
          write(name(cluster, note.member(), NOTE), text);
          return true;
        });
  }

  /** Keeps the stopped members from running again. Returns false if the notes have changed. */
  boolean claim(long cluster, long member, List<StopNote> notes) throws IOException {
    return within(
        CLAIM_MAX,
        () -> {
          deleteOwnFile();
          write(name(cluster, member, CLAIM), "\n");
          return of(cluster).equals(notes);
        });
  }

  private void write(String name, String text) throws IOException {
    try (BackupTarget.Upload upload = folder.resolve(name).write()) {
      upload.write(text.getBytes(UTF_8));
      SealedFile.writeText(reminder, name);
      upload.complete();
    }
  }

  /**
   * Deletes what a running member has left in the folder: a claim that it has given up, or a note
   * that its start could not withdraw. Returns false if that must be tried again.
   */
  boolean tidy() {
    try {
      return !Files.exists(reminder) || within(START_MAX, () -> stopped || deleteOwnFile());
    } catch (IOException e) {
      return false;
    }
  }

  private boolean deleteOwnFile() throws IOException {
    if (Files.exists(reminder)) {
      delete(SealedFile.readText(reminder));
    }
    Files.deleteIfExists(seenClaim);
    return Files.deleteIfExists(reminder);
  }

  /** A deletion also succeeds if the archive's disk is not mounted, but a list does not. */
  private void delete(String name) throws IOException {
    folder.resolve(name).delete();
    if (folder.list(name).stream().anyMatch(entry -> entry.name().equals(name))) {
      throw new IOException(folder.resolve(name) + " is still there after its deletion");
    }
  }

  /**
   * Prepares the run of a member. Touches the archive only if the instance has left a file there.
   *
   * @return the claim of another member, because of which this one must not run; empty if none
   * @throws IOException if the archive cannot be used
   */
  Optional<Location> withdraw(long cluster, long member) throws IOException {
    if (!Files.exists(reminder)) {
      return Optional.empty();
    }
    String own = SealedFile.readText(reminder);
    boolean noted = own.equals(name(cluster, member, NOTE));
    // The takeover was dropped or undone. The claim of one that has succeeded stays.
    boolean dropped =
        own.endsWith("-" + MemberIds.hex(member) + CLAIM)
            || (own.startsWith(prefix(cluster)) && own.endsWith(CLAIM));
    Optional<Location> claim =
        within(
            START_MAX,
            () -> {
              if (noted || dropped) {
                delete(own);
              }
              return noted ? files(cluster, CLAIM).stream().findFirst() : Optional.empty();
            });
    if (claim.isPresent()) {
      SealedFile.writeText(seenClaim, claim.get().name());
    } else {
      Files.deleteIfExists(seenClaim);
      Files.delete(reminder);
    }
    return claim;
  }

  /** Returns the claim that {@link #withdraw} has found when it last reached the archive. */
  Optional<Location> seenClaim(long cluster) throws IOException {
    return Optional.of(Files.exists(seenClaim) ? SealedFile.readText(seenClaim) : "")
        .filter(name -> name.startsWith(prefix(cluster)))
        .map(folder::resolve);
  }

  /**
   * Changes the folder, one change at a time. A silent archive delays no start or stop for long.
   */
  private <T> T within(Duration limit, Callable<T> change) throws IOException {
    FutureTask<T> result = new FutureTask<>(change);
    TaskScope scope = TaskScope.openIndependent("stop-notes");
    try {
      // A platform thread: a call to a silent file system blocks in the kernel.
      scope.forkPlatform(
          "change",
          () -> {
            changing.lockInterruptibly();
            try {
              result.run();
            } finally {
              changing.unlock();
            }
          });
      return result.get(limit.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (TimeoutException e) {
      throw new IOException(folder + " does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the change of " + folder + " was interrupted");
    } finally {
      // Closing the scope would wait for a thread that no interrupt reaches.
      scope.cancel();
      boolean unused = scope.awaitEnd(CANCEL_MAX);
    }
  }

  /** Returns true if another member has begun to replace a cluster. */
  boolean isClaimed(long cluster, long self) throws IOException {
    return files(cluster, CLAIM).stream()
        .anyMatch(file -> !file.path().endsWith(name(cluster, self, CLAIM)));
  }

  List<StopNote> of(long cluster) throws IOException {
    List<StopNote> notes = new ArrayList<>();
    for (Location file : files(cluster, NOTE)) {
      try (InputStream in = file.read()) {
        List<Long> numbers =
            Stream.of(new String(in.readAllBytes(), UTF_8).strip().split(" "))
                .map(number -> Long.parseUnsignedLong(number, 16))
                .toList();
        String member = file.name().replace(prefix(cluster), "").replace(NOTE, "");
        notes.add(
            new StopNote(
                Long.parseUnsignedLong(member, 16),
                numbers.get(0),
                LastEntry.newBuilder().setTerm(numbers.get(1)).setIndex(numbers.get(2)).build(),
                numbers.subList(3, numbers.size())));
      } catch (NumberFormatException | IndexOutOfBoundsException e) {
        throw new IOException(file + " is damaged", e);
      }
    }
    return notes;
  }

  private List<Location> files(long cluster, String kind) throws IOException {
    return folder.list(prefix(cluster)).stream()
        .map(BackupTarget.Entry::name)
        .filter(name -> name.endsWith(kind))
        .map(folder::resolve)
        .toList();
  }

  private static String name(long cluster, long member, String kind) {
    return prefix(cluster) + MemberIds.hex(member) + kind;
  }

  private static String prefix(long cluster) {
    return MemberIds.hex(cluster) + "-";
  }
}
