package io.metastore.backup.archive;

import io.metastore.backup.BackupException;
import java.util.List;
import java.util.Optional;

/** Answer to the question which series has a point. Immutable. */
public sealed interface Choice {
  /** The archive lacks the point, or has never seen a write. */
  record Absent() implements Choice {}

  /**
   * The series to restore.
   *
   * @param lost a newer series that cannot be restored, because its first snapshot is not complete
   */
  record Chosen(SeriesSummary chosen, Optional<SeriesSummary> lost) implements Choice {
    static Chosen whole(SeriesSummary series) {
      return new Chosen(series, Optional.empty());
    }

    /** Says which writes the restore lacks; empty if it lacks none. */
    public Optional<String> warning() {
      return lost.map(
          one ->
              "later writes cannot be restored, because the first snapshot of their series is not complete: "
                  + one.text());
    }
  }

  /** A person must choose among some clusters. */
  record Refused(String reason, List<ArchivedCluster> rivals) implements Choice {
    public Refused {
      rivals = List.copyOf(rivals);
    }

    /** Returns the refusal in one line, as a log needs it. */
    public BackupException exception() {
      return new BackupException(
          reason
              + ": "
              + String.join("; ", rivals.stream().map(one -> one.last().text()).toList())
              + ". `metastore snapshot verify` compares the clusters, and prints the commands that restore or promote one");
    }
  }

  /** Returns the series; empty unless one is chosen. */
  default Optional<SeriesSummary> series() {
    return this instanceof Chosen found ? Optional.of(found.chosen()) : Optional.empty();
  }

  /**
   * Returns the chosen series; empty if the point is absent.
   *
   * @throws BackupException if a person must choose
   */
  default Optional<Chosen> unlessRefused() throws BackupException {
    return switch (this) {
      case Absent absent -> Optional.empty();
      case Chosen chosen -> Optional.of(chosen);
      case Refused refused -> throw refused.exception();
    };
  }
}
