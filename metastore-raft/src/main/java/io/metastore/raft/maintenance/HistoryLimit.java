package io.metastore.raft.maintenance;

import io.metastore.core.apply.PublishedViews;
import io.metastore.core.compact.PeriodicCompaction;
import io.metastore.core.compact.RecordedAges;
import io.metastore.protocol.EpochMicros;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Default limit of the history, which nobody has chosen, and which may so be a mistake. Where it is
 * new, it removes nothing for a whole period. A note in the data directory carries that period
 * across restarts. Belongs to the task that compacts.
 */
public final class HistoryLimit implements PeriodicCompaction.Past {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryLimit.class);

  /** Marks a directory that has had the limit from its beginning. Its cluster may be older. */
  private static final String FRESH = " fresh";

  private static final Pattern NOTE = Pattern.compile("\\d{1,18}(" + FRESH + ")?");

  /** A history under the limit has at most about two periods. */
  private static final int PERIODS_MAX = 3;

  private final Path directory;
  private final RecordedAges all;
  private final RecordedAges sinceLimit;
  private boolean waits;

  private HistoryLimit(Path directory, PublishedViews views, String note) {
    this.directory = directory;
    all = new RecordedAges(views::acquire);
    sinceLimit = new RecordedAges(views::acquire, Long.parseLong(note.replace(FRESH, "")));
    waits = !note.endsWith(FRESH);
  }

  /** Notes the kind of this start's limit, and returns the past that the limit may remove. */
  public static PeriodicCompaction.Past past(
      DataDirectory directory, PublishedViews views, boolean isDefault) {
    Path path = directory.path();
    String note = EpochMicros.of(Instant.now()) + (directory.isFresh() ? FRESH : "");
    try {
      if (isDefault) {
        note = noteOnce(directory, note);
      } else {
        ClusterNote.HISTORY.delete(path);
      }
    } catch (IOException | StartException e) {
      LogLine.warn(LOG).addKeyValue("because", e.toString()).log("limit of the history not noted");
    }
    return isDefault ? new HistoryLimit(path, views, note) : new RecordedAges(views::acquire);
  }

  private static String noteOnce(DataDirectory directory, String note)
      throws IOException, StartException {
    Optional<String> before =
        ClusterNote.HISTORY.read(directory.path()).filter(NOTE.asMatchPredicate());
    if (before.isEmpty()) {
      if (!directory.isFresh()) {
        warn(directory.path());
      }
      ClusterNote.HISTORY.write(directory.path(), directory.identity().clusterId(), note);
    }
    return before.orElse(note);
  }

  @Override
  public OptionalLong revisionBefore(int steps, Duration step) {
    OptionalLong due = sinceLimit.revisionBefore(steps, step);
    if (due.isPresent() || waits) {
      return due;
    }
    // Members that are often replaced must compact too, unless their cluster has had no limit.
    if (all.revisionBefore(PERIODS_MAX * steps, step).isEmpty()) {
      return all.revisionBefore(steps, step);
    }
    waits = true;
    warn(directory);
    return OptionalLong.empty();
  }

  private static void warn(Path directory) {
    LogLine.warn(LOG)
        .addKeyValue("data-dir", directory)
        .log(
            "the history gets the default limit: after one hour, all older revisions are deleted."
                + " To keep them, use keepingAllHistory()");
  }
}
