package io.metastore.defects;

import static io.metastore.defects.Messages.append;
import static io.metastore.defects.Messages.at;
import static io.metastore.defects.Messages.entry;
import static io.metastore.defects.Messages.heartbeat;
import static io.metastore.defects.Messages.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Defects in the way in which term, vote and log reach the disk. */
@Tag("nightly")
class FileDefectsIT {
  @AutoClose private final Group group = new Group();

  /** Program that writes a file in the way in which Ratis writes term and vote. */
  static final class TermWriter {
    static final int WRITE_FAILED = 3;

    private TermWriter() {}

    public static void main(String[] file) {
      try (Writer out =
          new OutputStreamWriter(
              new AtomicFileOutputStream(new File(file[0])), StandardCharsets.UTF_8)) {
        out.write("term=2");
      } catch (IOException e) {
        System.exit(WRITE_FAILED);
      }
    }
  }

  /** A limit of the file size stands for a full disk: the write fails, and the force succeeds. */
  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aFileIsReplacedAlthoughItsWriteHasFailed(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("raft-meta"), "term=1");
    Process writer =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -f 0 && exec \"$0\" -XX:-UsePerfData -cp \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                System.getProperty("java.class.path"),
                TermWriter.class.getName(),
                file.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(writer.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(TermWriter.WRITE_FAILED, writer.waitFor(), output);
    Defect.shown(Files.size(file) == 0, "AtomicFileOutputStream's check for failed writes");
  }

  /** A power failure can restore the older vote. */
  @Test
  void theDirectoryIsNotForcedAfterAVote() throws Exception {
    Server a = group.start("a", "abc");
    Set<Path> forced = Forces.during(() -> assertTrue(a.grants(vote("b", 1, at(0, 0)))));

    assertTrue(forced.contains(a.folder().resolve("raft-meta.tmp")), forced::toString);
    Defect.shown(!forced.contains(a.folder()), "AtomicFileOutputStream's force of the directory");
  }

  @Test
  void theDirectoryIsNotForcedAfterANewSegment() throws Exception {
    Server a = group.start("a", "abc");
    a.take(heartbeat("b", 1));
    Set<Path> forced = Forces.during(() -> a.take(append("b", 1, entry(1, 0))));

    assertTrue(forced.contains(a.folder().resolve("log_inprogress_0")), forced::toString);
    Defect.shown(!forced.contains(a.folder()), Defect.ENTRY);
  }

  @Test
  void aTruncationCountsAsFlushedAndIsNotForced() throws Exception {
    Server a = group.start("a", "abc");
    a.take(append("b", 1, entry(1, 0), entry(1, 1)));
    Set<Path> forced = Forces.during(() -> Threads.get(a.log().truncate(1)));

    assertEquals(0, a.log().getFlushIndex());
    Defect.shown(forced.stream().noneMatch(path -> path.startsWith(a.folder())), Defect.ENTRY);
  }
}
