package io.metastore.raft.ratis.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the bytes that Ratis writes to a segment with our channel. */
final class SegmentWritingTest {
  private static final int SEGMENT_BYTES = 100_000;
  private static final int STEP_BYTES = 4096;
  private static final int BUFFER_BYTES = 8192;

  @TempDir private Path folder;

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private final ByteArrayOutputStream expected = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aFlushLeavesAllEntriesAndThenOnlyZeros(int seed) throws IOException {
    Random random = new Random(seed);
    Path file = Files.writeString(folder.resolve("segment"), "x".repeat(3 * STEP_BYTES));
    expected.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    for (int opening = 0; opening < 4; opening++) {
      try (SegmentedRaftLogOutputStream out = open(file, opening > 0)) {
        for (int i = 0; i < 30; i++) {
          write(out, random.nextInt(random.nextInt(4) == 0 ? BUFFER_BYTES - 100 : 200), random);
          if (random.nextInt(4) == 0) {
            out.flush();
            byte[] found = Files.readAllBytes(file);
            int length = Math.max(found.length, expected.size());
            assertArrayEquals(Arrays.copyOf(expected.toByteArray(), length), found);
          }
        }
      }
      assertArrayEquals(expected.toByteArray(), Files.readAllBytes(file));
    }
  }

  /** These syncs get long steps of zeros, unless the disk is very fast. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void zerosReplaceNoEntryAndEndWithTheSegment(int seed) throws Exception {
    Random random = new Random(seed);
    Path file = folder.resolve("segment");
    int segmentBytes = 3_000_000;
    byte[] data = new byte[180_000];
    random.nextBytes(data);
    long entries = 0;
    try (SegmentedRaftLogOutputStream out =
        new SegmentedRaftLogOutputStream(file.toFile(), false, segmentBytes, 256 << 10, buffer)) {
      for (int bytes = 0; bytes < segmentBytes - 2 * data.length; entries++) {
        int length = random.nextInt(data.length);
        out.write(entry(ByteString.copyFrom(data, 0, length)).setIndex(entries).build());
        out.flush();
        bytes += length;
        assertTrue(Files.size(file) <= segmentBytes);
      }
      LogSegmentFile.Content found = new LogSegmentFile(file, 0, LogSegmentFile.OPEN).read();
      assertEquals(new LogSegmentFile.Content(entries, found.end(), false), found);
    }
  }

  @Test
  void theFileGrowsInSteps() throws IOException {
    Path file = folder.resolve("segment");
    try (SegmentedRaftLogOutputStream out = open(file, false)) {
      for (int i = 0; i < 100; i++) {
        write(out, 200, new Random(i));
        out.flush();
        assertEquals(0, Files.size(file) % STEP_BYTES);
        assertTrue(Files.size(file) < expected.size() + 2 * STEP_BYTES);
      }
    }
  }

  private SegmentedRaftLogOutputStream open(Path file, boolean append) throws IOException {
    return new SegmentedRaftLogOutputStream(
        file.toFile(), append, SEGMENT_BYTES, STEP_BYTES, buffer);
  }

  private static LogEntryProto.Builder entry(ByteString data) {
    return LogEntryProto.newBuilder()
        .setTerm(1)
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(data));
  }

  private void write(SegmentedRaftLogOutputStream out, int bytes, Random random)
      throws IOException {
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    LogEntryProto entry = entry(ByteString.copyFrom(data)).build();
    out.write(entry);
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    entry.writeDelimitedTo(record);
    CRC32C checksum = new CRC32C();
    checksum.update(record.toByteArray());
    record.writeTo(expected);
    expected.writeBytes(
        ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
  }
}
