package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.StatusReport;
import io.metastore.api.StatusReport.Answered;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.StatusResponse;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ClusterFindings} as a command shows them. They are critical only if reads fail or an
 * alarm is raised. Precautions are notes, because scripts wait for the exit code 0.
 */
final class ClusterHealth {
  /** State of a cluster, with the exit code that monitors such as Nagios expect for it. */
  enum Level {
    HEALTHY(0, TextStyle.GREEN),
    DEGRADED(1, TextStyle.YELLOW),
    CRITICAL(2, TextStyle.RED);

    final int exitCode;
    final TextStyle style;

    Level(int exitCode, TextStyle style) {
      this.exitCode = exitCode;
      this.style = style;
    }
  }

  private final ClusterReport cluster;
  private final ClusterFindings findings;
  private final boolean serves;
  // The style of each problem, by its text; the worst first.
  private final Map<String, TextStyle> problems = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  /**
   * Judges a cluster.
   *
   * @param overview null if no member has sent one
   * @param failure the reason why the cluster serves no linearizable read
   */
  ClusterHealth(
      Map<ClusterMember, StatusReport> members,
      @Nullable ClusterReport overview,
      @Nullable String failure) {
    Map<Long, String> reasons = new HashMap<>();
    members.forEach(
        (member, report) -> {
          if (report instanceof StatusReport.Failed(MetastoreException e)) {
            if (!member.clientUrls().isEmpty()) {
              reasons.put(member.id(), ClusterFailures.reason(e));
            }
          } else if (overview == null || lacksAnswer(overview, member)) {
            notes.add(
                "The backups, disks and certificates of "
                    + name(member)
                    + " could not be checked.");
          }
        });
    serves = failure == null && knowsLeader(members);
    cluster =
        ClientView.of(members, overview == null ? ClusterReport.getDefaultInstance() : overview);
    findings = new ClusterFindings(cluster, serves, reasons);
    if (failure != null) {
      problems.put(failure, TextStyle.RED);
    }
    for (ClusterFindings.Finding found : findings.all()) {
      if (found.precaution()) {
        notes.add(text(found));
      } else {
        problems.put(text(found), found.critical() ? TextStyle.RED : TextStyle.YELLOW);
      }
    }
    findings.notes().forEach(found -> notes.add(text(found)));
  }

  private static boolean lacksAnswer(ClusterReport overview, ClusterMember member) {
    return overview.getMembersList().stream()
        .anyMatch(entry -> entry.getMember().getID() == member.id() && !entry.getAnswers());
  }

  private static boolean knowsLeader(Map<ClusterMember, StatusReport> members) {
    return members.values().stream()
        .anyMatch(report -> report instanceof Answered own && own.status().raft().leaderId() != 0);
  }

  private static String text(ClusterFindings.Finding finding) {
    return finding.summary() + ". " + finding.remedy();
  }

  /** Asks a cluster. Throws only if the user is refused. */
  static ClusterHealth of(Metastore store, OverviewClient overview, String endpoints)
      throws IOException {
    Map<ClusterMember, StatusReport> members = Map.of();
    String failure = null;
    try {
      members = store.admin().memberStatuses();
      if (knowsLeader(members)) {
        read(store);
      } else {
        for (StatusReport report : members.values()) {
          if (report instanceof StatusReport.Failed(RefusedException refusal)) {
            throw refusal;
          }
        }
      }
    } catch (MetastoreException e) {
      if (ClusterFailures.exitCode(e.code()) == ExitCodes.DENIED) {
        throw e;
      }
      failure = "No answer from " + endpoints + ": " + ClusterFailures.reason(e);
    }
    List<URI> silent =
        members.entrySet().stream()
            .filter(member -> member.getValue() instanceof StatusReport.Failed)
            .flatMap(member -> member.getKey().clientUrls().stream())
            .toList();
    return new ClusterHealth(
        members, members.isEmpty() ? null : overview.cluster(silent).orElse(null), failure);
  }

  private static void read(Metastore store) {
    try {
      store.range(Range.of("health").countOnly());
    } catch (RefusedException e) {
      // The permission is checked after a quorum has confirmed the read.
      if (ClusterFailures.exitCode(e.code()) != ExitCodes.DENIED) {
        throw e;
      }
    }
  }

  /** Returns the name of a member, or its id if it has never started. */
  static String name(ClusterMember member) {
    return member.name().isEmpty() ? Notation.id(member.id()) : member.name();
  }

  Level level() {
    if (!serves || cluster.getAlarmsCount() > 0) {
      return Level.CRITICAL;
    }
    return problems.isEmpty() ? Level.HEALTHY : Level.DEGRADED;
  }

  /** Returns the newest revision; 0 if no member has answered. */
  long revision() {
    return cluster.getMembersList().stream()
        .mapToLong(entry -> entry.getReport().getStatus().getHeader().getRevision())
        .max()
        .orElse(0);
  }

  /** Returns the verdict with its details, for JSON. */
  OutputRow row() {
    return new OutputRow()
        .with("health", level().name().toLowerCase(Locale.ROOT))
        .with("revision", revision())
        .with("problems", List.copyOf(problems.keySet()))
        .with("notes", List.copyOf(notes))
        .with("members", memberRows(true));
  }

  /** Prints the verdict, the problems with the worst first, the notes, and the members. */
  void print(CommandOutput out) {
    List<Entry> members = cluster.getMembersList();
    boolean hasReplicas = members.stream().anyMatch(ClusterHealth::isReplica);
    String summary =
        ": %s%s, revision %d".formatted(up(false), hasReplicas ? ", " + up(true) : "", revision());
    out.line(level().style, level() + (members.isEmpty() ? "" : summary));
    problems.forEach((text, style) -> out.line(style, "- " + text));
    notes.forEach(note -> out.line("Note: " + note));
    if (!members.isEmpty()) {
      out.line("");
    }
    out.table(memberRows(false).stream());
  }

  private static boolean isReplica(Entry entry) {
    return entry.getMember().getMetastoreReplica();
  }

  private String up(boolean replicas) {
    List<Entry> all =
        cluster.getMembersList().stream().filter(entry -> isReplica(entry) == replicas).toList();
    return "%d of %s up"
        .formatted(
            all.stream().filter(Entry::getAnswers).count(),
            Notation.count(all.size(), replicas ? "replica" : "member"));
  }

  private List<OutputRow> memberRows(boolean json) {
    return cluster.getMembersList().stream()
        .sorted(Comparator.comparing(ClusterHealth::isReplica).thenComparing(ClusterFindings::name))
        .map(entry -> memberRow(entry, json))
        .toList();
  }

  private OutputRow memberRow(Entry entry, boolean json) {
    Optional<StatusResponse> status =
        entry.hasReport() ? Optional.of(entry.getReport().getStatus()) : Optional.empty();
    Optional<Long> size = status.map(StatusResponse::getDbSize);
    boolean missed = !entry.getAnswers() && !isReplica(entry);
    OutputRow row =
        new OutputRow()
            .with("name", entry.getMember().getName())
            .with("id", Notation.id(entry.getMember().getID()))
            .with("role", missed ? "unreachable" : findings.role(entry))
            .with("lag", status.map(own -> findings.lag(entry)).orElse(null))
            .with(
                json ? "size_bytes" : "size",
                json ? size.orElse(null) : size.map(Notation::size).orElse(null))
            .with("version", status.map(StatusResponse::getVersion).orElse(null))
            .with("client_urls", entry.getMember().getClientURLsList())
            .styled(missed ? TextStyle.RED : TextStyle.PLAIN);
    return json
        ? row.with("raft_index", status.map(StatusResponse::getRaftIndex).orElse(null))
        : row;
  }
}
