package io.metastore.raft.ratis.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.raft.Damage;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Check and repair of logs that Ratis has written, after crashes and after other damage. */
final class LogFilesTest {
  private static final int SECTOR = 512;
  private static final int PREALLOCATED = 4 * SECTOR;

  /** Last acknowledged entry. Tests of a crash write two more. */
  private static final long ACKNOWLEDGED = 3;

  @TempDir private Path temp;

  private Path member;
  private Path open;

  @BeforeEach
  void write() throws IOException {
    member = temp.resolve("log/member");
    NewLog.create(member);
    write("log_0-1", 0, 1, 0);
    open = write("log_inprogress_2", 2, ACKNOWLEDGED, PREALLOCATED);
  }

  private Path write(String name, long first, long last, int preallocated) throws IOException {
    Path file = member.resolve("current").resolve(name);
    try (SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(
            file.toFile(), false, 1 << 20, 0, ByteBuffer.allocateDirect(1 << 20))) {
      for (long index = first; index <= last; index++) {
        out.write(entry(index));
      }
    }
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length(file) + preallocated));
    return file;
  }

  private static int length(Path file) throws IOException {
    return (int) Files.size(file);
  }

  /** An entry longer than a sector, without zeros. */
  private static LogEntryProto entry(long index) {
    return entry(index, 3 * SECTOR / 2);
  }

  private static LogEntryProto entry(long index, int bytes) {
    byte[] data = new byte[bytes];
    Arrays.fill(data, (byte) (index + 1));
    return LogEntryProto.newBuilder()
        .setTerm(1)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
        .build();
  }

  private void assertStarts() throws Exception {
    LogFiles log = LogFiles.read(member);
    log.requireAll(temp, 0, 0, ACKNOWLEDGED);
    log.repair(0);
    LogFiles.read(member).requireAll(temp, 0, 0, ACKNOWLEDGED);
  }

  private void assertRefused(String part) {
    StartException refused =
        assertThrows(
            StartException.class, () -> LogFiles.read(member).requireAll(temp, 0, 0, ACKNOWLEDGED));
    assertEquals(StartException.Kind.DATA, refused.kind());
    assertTrue(refused.reason().contains(part), refused::reason);
  }

  /** Returns the bytes of the open file with two more entries, which are not acknowledged. */
  private byte[] withTwoMore() throws IOException {
    byte[] before = Files.readAllBytes(open);
    Path more = write("log_inprogress_2", 2, ACKNOWLEDGED + 2, 0);
    return Arrays.copyOf(Files.readAllBytes(more), before.length);
  }

  @Test
  void anIntactLogIsNotChanged() throws Exception {
    byte[] before = Files.readAllBytes(open);
    assertStarts();
    assertTrue(Arrays.equals(before, Files.readAllBytes(open)));
  }

  /** Large entries get no preallocated zeros, so the file may also end within an entry. */
  @Test
  void smallAndLargeEntriesInRandomOrderSurviveAKill() throws Exception {
    Random random = new Random(66);
    long next = 2;
    try (SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(
            open.toFile(), false, 64 << 20, 256 << 10, ByteBuffer.allocateDirect(512 << 10))) {
      while (next < 30) {
        out.write(entry(next++, random.nextInt(random.nextBoolean() ? SECTOR : 600 << 10)));
        if (random.nextBoolean()) {
          out.flush();
          assertEquals(next, LogSegmentFile.of(open).orElseThrow().read().next());
        }
      }
      out.write(entry(next, 2 << 20));
      LogSegmentFile.Content killed = LogSegmentFile.of(open).orElseThrow().read();
      assertEquals(next, killed.next());
      assertTrue(killed.torn());
      assertEquals(killed.end() + (2 << 20), length(open));
    }
  }

  @Test
  void zerosAreNotWrittenBetweenLargeSyncs() throws Exception {
    try (SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(
            open.toFile(), false, 64 << 20, 256 << 10, ByteBuffer.allocateDirect(512 << 10))) {
      out.write(entry(2, 500 << 10));
      out.flush();
      out.write(entry(3));
      out.flush();
      assertEquals(LogSegmentFile.of(open).orElseThrow().read().end(), length(open));
      for (long index = 4; index < 20; index++) {
        out.write(entry(index));
        out.flush();
      }
      assertTrue(length(open) > LogSegmentFile.of(open).orElseThrow().read().end() + (200 << 10));
    }
  }

  @Test
  void aCutAnywhereBeforeTheAcknowledgedEndIsRefused() throws Exception {
    byte[] whole = Files.readAllBytes(open);
    int end = whole.length - PREALLOCATED;
    for (int cut = 0; cut < end; cut++) {
      Files.write(open, Arrays.copyOf(whole, cut));
      assertRefused(open.toString());
      // The same followed by preallocated zeros.
      Files.write(open, Arrays.copyOf(Arrays.copyOf(whole, cut), whole.length));
      assertRefused(open.toString());
    }
    Files.delete(open);
    assertRefused("log_inprogress_2 is missing, entries from 2 on are lost");
  }

  @Test
  void aChangedBitInAnyByteIsRefused() throws Exception {
    for (Path file : new Path[] {open, open.resolveSibling("log_0-1")}) {
      byte[] whole = Files.readAllBytes(file);
      int end = file.equals(open) ? whole.length - PREALLOCATED : whole.length;
      for (int at = 0; at < end; at++) {
        Files.write(file, Damage.flipped(whole, at * Byte.SIZE + at % Byte.SIZE));
        assertRefused(file.toString());
      }
      Files.write(file, whole);
    }
  }

  @Test
  void aKillWhileWritingCostsOnlyUnacknowledgedEntries() throws Exception {
    int from = length(open) - PREALLOCATED;
    byte[] written = withTwoMore();
    for (int end = from; end < from + 2 * SECTOR; end++) {
      byte[] killed = Arrays.copyOf(Arrays.copyOf(written, end), written.length);
      Files.write(open, killed);
      assertStarts();
    }
  }

  @Test
  void aPowerFailureWhileWritingCostsOnlyUnacknowledgedEntries() throws Exception {
    int from = length(open) - PREALLOCATED;
    byte[] written = withTwoMore();
    int sectors = written.length / SECTOR - from / SECTOR;
    // Any of the sectors may be missing, and the file may end anywhere.
    for (int missing = 1; missing < 1 << sectors; missing++) {
      byte[] left = written.clone();
      for (int sector = 0; sector < sectors; sector++) {
        if ((missing & 1 << sector) != 0) {
          int at = (from / SECTOR + sector) * SECTOR;
          Arrays.fill(left, Math.max(from, at), at + SECTOR, (byte) 0);
        }
      }
      Files.write(open, left);
      assertStarts();
    }
    for (int end = from; end < from + 2 * SECTOR; end++) {
      Files.write(open, Arrays.copyOf(written, end));
      assertStarts();
    }
  }

  @Test
  void garbageAfterTheLastEntryIsRefused() throws Exception {
    byte[] bytes = Files.readAllBytes(open);
    int end = bytes.length - PREALLOCATED;
    byte[] garbage = new byte[200];
    new Random(1).nextBytes(garbage);
    System.arraycopy(garbage, 0, bytes, end, garbage.length);
    Files.write(open, bytes);
    assertRefused(open + " is damaged at byte " + end);
  }

  @Test
  void aNewSegmentMayHaveAnyPartOfItsHeader() throws Exception {
    Path closed = open.resolveSibling("log_2-3");
    Files.write(closed, Files.readAllBytes(open));
    Files.delete(open);
    assertStarts();
    byte[] header = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    Path begun = open.resolveSibling("log_inprogress_4");
    for (int written = 0; written <= header.length; written++) {
      Files.write(begun, Arrays.copyOf(header, written));
      assertStarts();
      Files.write(begun, Arrays.copyOf(Arrays.copyOf(header, written), PREALLOCATED));
      assertStarts();
    }
  }

  @Test
  void anUnfinishedTruncationIsFinished() throws Exception {
    Path longer = write("log_2-8", 2, ACKNOWLEDGED, 0);
    Files.delete(open);
    assertStarts();
    assertFalse(Files.exists(longer));
    assertTrue(Files.exists(open.resolveSibling("log_2-3")));
  }

  @Test
  void aLogThatEndsBeforeASnapshotIsRemoved() throws Exception {
    LogFiles log = LogFiles.read(member);
    log.requireAll(temp, 20, 20, ACKNOWLEDGED);
    log.repair(20);
    assertTrue(LogFiles.read(member).isEmpty());
    assertFalse(Files.exists(open));
  }

  @Test
  void aGapIsRefused() throws Exception {
    Files.delete(open.resolveSibling("log_0-1"));
    assertRefused(temp + " ends at entry 0, but the log begins at entry 2");
    write("log_0-0", 0, 0, 0);
    assertRefused(open + " does not follow");
  }
}
