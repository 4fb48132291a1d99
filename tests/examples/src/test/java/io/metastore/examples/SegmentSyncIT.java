package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Syncs of a new segment of the log. It is here because the flight recorder needs the class path.
 */
final class SegmentSyncIT {
  @Test
  void theNameOfANewSegmentIsSynced(@TempDir Path folder) throws IOException {
    Path events = folder.resolve("events");
    try (Recording recording = new Recording()) {
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      File segment = folder.resolve("segment").toFile();
      new SegmentedRaftLogOutputStream(segment, false, 4096, 4096, ByteBuffer.allocate(4096))
          .close();
      recording.dump(events);
    }
    List<String> synced =
        RecordingFile.readAllEvents(events).stream().map(event -> event.getString("path")).toList();
    assertTrue(synced.contains(folder.toString()), synced::toString);
  }
}
