package io.metastore.raft.ratis.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of how a running member reads a segment, with our stream. */
final class SegmentReadingTest {
  @TempDir private Path folder;

  private Path withTenEntries(String name) throws IOException {
    Path file = folder.resolve(name);
    LogSegmentFile.write(
        file,
        LongStream.range(0, 10)
            .mapToObj(index -> LogEntryProto.newBuilder().setTerm(1).setIndex(index).build())
            .toList());
    return file;
  }

  private static int count(Path file) throws IOException {
    return LogSegment.readSegmentFile(
        file.toFile(),
        LogSegmentPath.matchLogSegment(file).getStartEnd(),
        SizeInBytes.valueOf(Integer.MAX_VALUE),
        CorruptionPolicy.EXCEPTION,
        null,
        entry -> {});
  }

  @ParameterizedTest
  @CsvSource({"log_inprogress_0, 10", "log_0-9, 10", "log_0-3, 4"})
  void aSegmentEndsWhereItsNameSays(String name, int entries) throws IOException {
    assertEquals(entries, count(withTenEntries(name)));
  }

  @Test
  void aFileWithoutAWholeHeaderHasNoEntries() throws IOException {
    Path file = folder.resolve("log_inprogress_0");
    assertEquals(0, count(Files.writeString(file, "Raft")));
  }

  @ParameterizedTest
  @ValueSource(ints = {1 << 20, 3 << 29, -1})
  void aSizeBeyondTheFileIsAnError(int size) throws IOException {
    Path file = withTenEntries("log_0-9");
    byte[] bytes = Files.readAllBytes(file);
    CodedOutputStream.newInstance(bytes, LogSegmentFile.HEADER_BYTES, 5).writeUInt32NoTag(size);
    Files.write(file, bytes);
    assertTimeoutPreemptively(
        Duration.ofSeconds(10), () -> assertThrows(IOException.class, () -> count(file)));
  }
}
