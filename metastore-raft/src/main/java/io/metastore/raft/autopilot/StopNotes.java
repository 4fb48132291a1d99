package io.metastore.raft.autopilot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.metastore.api.backup.BackupPlan;
import io.metastore.api.backup.BackupTarget;
import io.metastore.backup.location.Location;
import io.metastore.core.message.LastEntry;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.ratis.file.SealedFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

  private final Location folder;
  // Has the name of the file that this instance may have in the folder.
  private final Path reminder;

  StopNotes(Path directory, BackupPlan archive) {
    folder = Location.of(archive.target()).resolve("stops");
    reminder = directory.resolve("recovery-note");
  }

  synchronized void announce(long cluster, StopNote note) throws IOException {
    String text =
        Stream.concat(
                Stream.of(note.end().getTerm(), note.end().getIndex()), note.voters().stream())
            .map(Long::toHexString)
            .collect(Collectors.joining(" ", "", "\n"));
    write(name(cluster, note.member(), NOTE), text);
  }

  /** Keeps the stopped members from running again. Returns false if the notes have changed. */
  synchronized boolean claim(long cluster, long member, List<StopNote> notes) throws IOException {
    write(name(cluster, member, CLAIM), "\n");
    return of(cluster).equals(notes);
  }

  private void write(String name, String text) throws IOException {
    dropClaim();
    try (BackupTarget.Upload upload = folder.resolve(name).write()) {
      upload.write(text.getBytes(UTF_8));
      SealedFile.writeText(reminder, name);
      upload.complete();
    }
  }

  /** Deletes the claim of this instance, if it has one. */
  synchronized void dropClaim() throws IOException {
    if (Files.exists(reminder) && SealedFile.readText(reminder).endsWith(CLAIM)) {
      folder.resolve(SealedFile.readText(reminder)).delete();
      Files.delete(reminder);
    }
  }

  /**
   * Prepares the run of a member. Touches the archive only if the instance has left a file there.
   *
   * @throws IOException if the member must not run yet
   */
  synchronized void withdraw(long cluster, long member) throws IOException {
    if (!Files.exists(reminder)) {
      return;
    }
    String own = SealedFile.readText(reminder);
    if (own.equals(name(cluster, member, NOTE))) {
      folder.resolve(own).delete();
      List<Location> claims = files(cluster, CLAIM);
      if (!claims.isEmpty()) {
        throw new IOException(
            "another instance has replaced its cluster. If no instance of the new cluster is left, delete "
                + claims.getFirst());
      }
    } else if (own.endsWith("-" + MemberIds.hex(member) + CLAIM)
        || (own.startsWith(prefix(cluster)) && own.endsWith(CLAIM))) {
      // The takeover was dropped or undone. The claim of one that has succeeded stays.
      folder.resolve(own).delete();
    }
    Files.delete(reminder);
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
                LastEntry.newBuilder().setTerm(numbers.get(0)).setIndex(numbers.get(1)).build(),
                numbers.subList(2, numbers.size())));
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
