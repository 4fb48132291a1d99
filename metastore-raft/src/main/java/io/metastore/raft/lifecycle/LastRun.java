package io.metastore.raft.lifecycle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.metastore.api.file.ClosedFolders;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.MemberFiles;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * File that tells a start how the last run ended. It is empty while the member runs, so a crash
 * leaves it empty. Only an event depends on it, and no failure here stops the member. Stateless.
 */
public final class LastRun {
  private static final Logger LOG = LoggerFactory.getLogger(LastRun.class);

  private static final String FILE = MemberFiles.LAST_RUN;
  private static final String STOPPED = "stopped\n";
  private static final String FAILED = "failed\n";

  private LastRun() {}

  /** Logs how the last run ended, if that is known, and records that a new one has begun. */
  public static void begin(String name, Path dataDirectory, Level routineLevel) {
    Path file = dataDirectory.resolve(FILE);
    try {
      if (Files.exists(file)) {
        String end = Files.readString(file, ISO_8859_1);
        LogLine line = LogLine.at(LOG, end.equals(STOPPED) ? routineLevel : Level.WARN);
        line.asEvent().addKeyValue("name", name).log(describe(end));
      }
    } catch (IOException e) {
      LOG.debug("the end of the last run is unknown", e);
    }
    write(file, "");
  }

  private static String describe(String end) {
    return switch (end) {
      case STOPPED -> "the last run ended with an orderly stop";
      case FAILED -> "the last run ended with a failure; the log of that run has the cause";
      default ->
          "the last run ended abruptly: the process was killed or crashed, or its machine or disk failed";
    };
  }

  /** Records that the member has closed its log and flushed its store. */
  public static void end(Path dataDirectory, boolean failed) {
    write(dataDirectory.resolve(FILE), failed ? FAILED : STOPPED);
  }

  private static void write(Path file, String content) {
    // Not a channel, which an interrupt would close.
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      out.write(content.getBytes(ISO_8859_1));
      out.getFD().sync();
      ClosedFolders.close(file);
    } catch (IOException e) {
      // Without the file the next start says nothing, which is better than an outdated end.
      var _ = file.toFile().delete();
      LOG.debug("the state of this run is not recorded", e);
    }
  }
}
