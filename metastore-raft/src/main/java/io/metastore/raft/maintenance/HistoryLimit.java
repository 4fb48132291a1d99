package io.metastore.raft.maintenance;

import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Note in a data directory of the age to which the history is limited, and since when. A limit that
 * is new or shorter may be a mistake, such as a default. So it removes nothing for a whole period,
 * also if the member restarts meanwhile. Stateless.
 */
final class HistoryLimit {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryLimit.class);
  private static final Pattern NOTE = Pattern.compile("(\\d{1,18}) (\\d{1,18})");

  private HistoryLimit() {}

  /**
   * Notes the limit of this start.
   *
   * @param period zero for no limit
   * @return the time since which the history has had this limit or a shorter one, in microseconds
   *     since 1970; 0 if it always has
   */
  static long note(DataDirectory directory, Duration period) {
    long sinceMicros = directory.isFresh() ? 0 : EpochMicros.of(Instant.now());
    try {
      if (period.isZero()) {
        ClusterNote.HISTORY.delete(directory.path());
        return sinceMicros;
      }
      String before = ClusterNote.HISTORY.read(directory.path()).orElse("");
      Matcher noted = NOTE.matcher(before);
      if (noted.matches() && Long.parseLong(noted.group(1)) <= period.toSeconds()) {
        sinceMicros = Long.parseLong(noted.group(2));
      } else if (!directory.isFresh()) {
        LogLine.warn(LOG)
            .addKeyValue("data-dir", directory.path())
            .addKeyValue("limit", period)
            .log(
                "the history gets a new limit: after one such period, all older revisions are deleted."
                    + " To keep them, use keepingAllHistory() or --auto-compaction-retention=0");
      }
      String text = period.toSeconds() + " " + sinceMicros;
      if (!text.equals(before)) {
        ClusterNote.HISTORY.write(directory.path(), directory.identity().clusterId(), text);
      }
    } catch (IOException | StartException e) {
      LogLine.warn(LOG)
          .addKeyValue("because", e.toString())
          .log("limit of the history not noted, each start waits for a whole period");
    }
    return sinceMicros;
  }
}
