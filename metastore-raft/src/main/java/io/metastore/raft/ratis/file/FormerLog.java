package io.metastore.raft.ratis.file;

import io.metastore.api.file.DurableFiles;
import io.metastore.core.apply.EntryGroup;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Log of a data directory of format 1, and its conversion. There a position of the log has one
 * entry and not an {@link EntryGroup}, and the term, the vote and the configuration have no
 * checksum.
 *
 * <p>Every entry keeps its index and its term, whether it is committed or not. So members that
 * convert logs of different lengths agree on their common part, and Raft decides about the rest.
 *
 * <p>Belongs to one thread.
 */
public final class FormerLog {
  // At most: the length in the group, and a byte more for each of the three sizes around it.
  private static final int GROWTH_BYTES = Integer.BYTES + 3;

  private static final Pattern TERM = Pattern.compile("^term=\\d+$", Pattern.MULTILINE);
  private static final Pattern VOTE = Pattern.compile("^votedFor=", Pattern.MULTILINE);
  private static final String NO_VOTE = "term=0\nvotedFor=\n";

  private final Path folder;
  private final LogFiles files;

  private FormerLog(Path folder, LogFiles files) {
    this.folder = folder;
    this.files = files;
  }

  /** Returns the folder with the files of a member's log. */
  public static Path files(Path member) {
    return member.resolve(LogFiles.CURRENT);
  }

  /**
   * Reads a log without changing it.
   *
   * @param member folder of the log; is missing if the first start ended early
   * @throws StartException if a segment is damaged or missing
   */
  public static FormerLog read(Path member) throws IOException, StartException {
    return new FormerLog(files(member), LogFiles.readSegments(files(member)));
  }

  /** Returns true if the log has no entries. */
  public boolean isEmpty() {
    return files.isEmpty();
  }

  /** Checks that the log fits the store; see {@link LogFiles#requireAll}. */
  public void requireAll(Path store, long applied, long installed) throws StartException {
    files.requireAll(store, applied, installed, -1);
  }

  /** Returns the number of entries. */
  public long entries() {
    return isEmpty() ? 0 : files.next() - files.segments().getFirst().first();
  }

  /** Returns an upper bound for the size of the converted segments. */
  public long convertedBytes() throws IOException {
    long bytes = entries() * GROWTH_BYTES;
    for (LogSegmentFile segment : files.segments()) {
      bytes += Files.size(segment.path());
    }
    return bytes;
  }

  /**
   * Writes the log in today's format, durably. A partly written last entry is left out.
   *
   * @param target empty folder
   * @param written called after each file
   * @throws StartException if the term or the configuration is damaged
   */
  public void convertTo(Path target, Runnable written) throws IOException, StartException {
    SealedFile.write(target.resolve(LogFiles.META), termAndVote());
    written.run();
    if (Files.exists(folder.resolve(LogFiles.CONFIGURATION))) {
      SealedFile.write(target.resolve(LogFiles.CONFIGURATION), configuration());
      written.run();
    }
    for (LogSegmentFile segment : files.segments()) {
      long last = Math.min(segment.last(), files.next() - 1);
      if (last >= segment.first()) {
        List<LogEntryProto> entries = new ArrayList<>();
        segment.forEach(last, entry -> entries.add(converted(entry)));
        LogSegmentFile.write(target.resolve(segment.path().getFileName()), entries);
        written.run();
      }
    }
    DurableFiles.syncDirectory(target);
  }

  private byte[] termAndVote() throws IOException, StartException {
    Path file = folder.resolve(LogFiles.META);
    if (!Files.exists(file)) {
      if (!isEmpty() || Files.exists(folder.resolve(LogFiles.CONFIGURATION))) {
        throw StartException.damaged(file + " is missing");
      }
      return NO_VOTE.getBytes(StandardCharsets.US_ASCII);
    }
    byte[] content = Files.readAllBytes(file);
    String text = new String(content, StandardCharsets.ISO_8859_1);
    if (!TERM.matcher(text).find() || !VOTE.matcher(text).find() || !text.endsWith("\n")) {
      throw StartException.damaged(file + " is damaged");
    }
    return content;
  }

  private byte[] configuration() throws IOException, StartException {
    Path file = folder.resolve(LogFiles.CONFIGURATION);
    byte[] content = Files.readAllBytes(file);
    if (!isConfiguration(content)) {
      throw StartException.damaged(file + " is damaged");
    }
    return content;
  }

  private static boolean isConfiguration(byte[] content) {
    try {
      return LogEntryProto.parseFrom(content).hasConfigurationEntry();
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  private static LogEntryProto converted(LogEntryProto entry) {
    if (!entry.hasStateMachineLogEntry()) {
      return entry;
    }
    byte[] alone = entry.getStateMachineLogEntry().getLogData().toByteArray();
    return entry.toBuilder()
        .setStateMachineLogEntry(
            entry.getStateMachineLogEntry().toBuilder()
                .setLogData(UnsafeByteOperations.unsafeWrap(EntryGroup.join(List.of(alone)))))
        .build();
  }
}
