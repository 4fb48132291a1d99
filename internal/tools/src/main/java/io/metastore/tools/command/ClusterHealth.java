package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.ClusterReport.Entry;
import io.metastore.core.message.StatusResponse;
import io.metastore.tools.health.ClientEvidence;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.TextStyle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The {@link ClusterFindings} as a command shows them. They are critical only if reads fail, an
 * alarm is raised, or the endpoints lead to several clusters. Precautions are notes, because
 * scripts wait for the exit code 0.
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
  private final ClientEvidence evidence;
  private final boolean critical;
  // The style of each problem, by its text; the worst first.
  private final Map<String, TextStyle> problems = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  /**
   * Judges a cluster.
   *
   * @param failures the reasons why the cluster serves no linearizable read
   */
  ClusterHealth(ClientView view, List<String> failures) {
    cluster = view.report();
    evidence = view.evidence(failures.isEmpty() && view.knowsLeader());
    findings = new ClusterFindings(cluster, evidence);
    Optional<String> split = view.severalClusters();
    critical = !evidence.serves() || findings.isCritical() || split.isPresent();
    split.ifPresent(text -> problems.put(text, TextStyle.RED));
    failures.forEach(text -> problems.put(text, TextStyle.RED));
    for (ClusterFindings.Finding found : findings.all()) {
      if (found.precaution()) {
        notes.add(found.text());
      } else {
        problems.put(found.text(), found.critical() ? TextStyle.RED : TextStyle.YELLOW);
      }
    }
    view.unusableUrls(true).forEach(text -> problems.put(text, TextStyle.YELLOW));
    findings.notes().forEach(found -> notes.add(found.text()));
    notes.addAll(view.unusableUrls(false));
    notes.addAll(view.gaps());
  }

  /** Returns the name of a member, or its id if it has never started. */
  static String name(ClusterMember member) {
    return member.name().isEmpty() ? Notation.id(member.id()) : member.name();
  }

  Level level() {
    if (critical) {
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
      out.table(memberRows(false).stream());
    }
  }

  private static boolean isReplica(Entry entry) {
    return entry.getMember().getMetastoreReplica();
  }

  private String up(boolean replicas) {
    List<Entry> all =
        cluster.getMembersList().stream().filter(entry -> isReplica(entry) == replicas).toList();
    long up = all.stream().filter(Entry::getAnswers).count();
    long unknown =
        all.stream()
            .filter(entry -> evidence.unconfirmed().containsKey(entry.getMember().getID()))
            .count();
    if (evidence.serves()) {
      // The read has shown that a majority is up, also if this command reaches fewer.
      List<Entry> voters = all.stream().filter(each -> !each.getMember().getIsLearner()).toList();
      long unseen = voters.size() / 2 + 1 - voters.stream().filter(Entry::getAnswers).count();
      long proven = voters.isEmpty() ? 0 : Math.clamp(unseen, 0, unknown);
      up += proven;
      unknown -= proven;
    }
    return "%d of %s up".formatted(up, Notation.count(all.size(), replicas ? "replica" : "member"))
        + (unknown == 0 ? "" : ", " + unknown + " unknown");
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
    String version = findings.version(entry);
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
            .with("version", version.isEmpty() ? null : version)
            .with("client_urls", entry.getMember().getClientURLsList())
            .styled(missed ? TextStyle.RED : TextStyle.PLAIN);
    return json
        ? row.with("raft_index", status.map(StatusResponse::getRaftIndex).orElse(null))
        : row;
  }
}
