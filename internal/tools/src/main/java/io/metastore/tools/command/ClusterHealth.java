package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.core.message.ResponseHeader;
import io.metastore.protocol.Diagnosis;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.health.ClusterFindings.Level;
import io.metastore.tools.health.Finding;
import io.metastore.tools.health.Finding.Severity;
import io.metastore.tools.health.MemberState;
import io.metastore.tools.health.ObservedCluster;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.TextStyle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The {@link ClusterFindings} as a command shows them. Precautions are among the notes. */
final class ClusterHealth {
  private final ObservedCluster cluster;
  private final boolean serves;
  private final ClusterFindings findings;

  /**
   * Judges a cluster.
   *
   * @param failures the reasons why the cluster serves no linearizable read
   */
  ClusterHealth(ClientView view, List<Diagnosis> failures) {
    cluster = view.state();
    // A command that gets no list of members makes no read either.
    serves = failures.isEmpty() && !view.members().isEmpty() && cluster.knowsLeader();
    List<Finding> own = new ArrayList<>(view.ofEndpoints());
    failures.forEach(failure -> own.add(Finding.of(Severity.OUTAGE, failure)));
    findings = new ClusterFindings(cluster, serves, own);
  }

  /** Returns the verdict on a cluster that cannot be asked. The reason includes its remedy. */
  static ClusterHealth failed(String reason) {
    ClientView nothing = new ClientView(Map.of(), null, List.of(), List.of());
    return new ClusterHealth(nothing, List.of(new Diagnosis(reason, "")));
  }

  /** Returns the name of a member, or its id if it has never started. */
  static String name(ClusterMember member) {
    return member.name().isEmpty() ? Notation.id(member.id()) : member.name();
  }

  Level level() {
    return findings.level();
  }

  /** Returns the header with the newest revision; an empty one if no member has answered. */
  ResponseHeader newest() {
    return cluster.members().stream()
        .map(member -> member.status().getHeader())
        .max(Comparator.comparingLong(ResponseHeader::getRevision))
        .orElse(ResponseHeader.getDefaultInstance());
  }

  private Stream<Finding> problems() {
    return findings.all().stream().filter(each -> each.severity() != Severity.PRECAUTION);
  }

  private Stream<String> notes() {
    var precautions = findings.all().stream().filter(one -> one.severity() == Severity.PRECAUTION);
    return Stream.concat(precautions, findings.notes().stream()).map(one -> one.diagnosis().text());
  }

  /** Returns the verdict with its details, for JSON. */
  OutputRow row() {
    return new OutputRow()
        .with("health", level().name().toLowerCase(Locale.ROOT))
        .with("revision", newest().getRevision())
        .with("problems", problems().map(each -> each.diagnosis().text()).toList())
        .with("notes", notes().toList())
        .with("members", memberRows(true).toList());
  }

  /** Prints the verdict, the problems with the worst first, the notes, and the members. */
  void print(CommandOutput out) {
    List<MemberState> members = cluster.members();
    boolean hasReplicas = members.stream().anyMatch(MemberState::isReplica);
    String summary =
        ": %s%s, revision %d"
            .formatted(up(false), hasReplicas ? ", " + up(true) : "", newest().getRevision());
    TextStyle style = level() == Level.HEALTHY ? TextStyle.GREEN : style(level() == Level.CRITICAL);
    out.line(style, level() + (members.isEmpty() ? "" : summary));
    problems().forEach(each -> out.line(style(each.isCritical()), "- " + each.diagnosis().text()));
    notes().forEach(note -> out.line("Note: " + note));
    if (!members.isEmpty()) {
      out.line("");
      out.table(memberRows(false));
    }
  }

  private static TextStyle style(boolean critical) {
    return critical ? TextStyle.RED : TextStyle.YELLOW;
  }

  private String up(boolean replicas) {
    List<MemberState> all =
        cluster.members().stream().filter(each -> each.isReplica() == replicas).toList();
    long up = all.stream().filter(MemberState::answers).count();
    long unknown = all.stream().filter(one -> one.contact() == MemberState.Contact.UNKNOWN).count();
    if (serves && !replicas) {
      // The read has shown that a majority is up, also if this command reaches fewer.
      List<MemberState> voters = all.stream().filter(MemberState::votes).toList();
      long unseen = voters.size() / 2 + 1 - voters.stream().filter(MemberState::answers).count();
      up += Math.clamp(unseen, 0, unknown);
      unknown -= Math.clamp(unseen, 0, unknown);
    }
    return "%d of %s up".formatted(up, Notation.count(all.size(), replicas ? "replica" : "member"))
        + (unknown == 0 ? "" : ", " + unknown + " unknown");
  }

  private Stream<OutputRow> memberRows(boolean json) {
    return cluster.members().stream()
        .sorted(Comparator.comparing(MemberState::isReplica).thenComparing(MemberState::name))
        .map(member -> memberRow(member, json));
  }

  private OutputRow memberRow(MemberState member, boolean json) {
    boolean known = member.entry().hasReport();
    boolean missed = !member.answers() && !member.isReplica();
    long bytes = member.status().getDbSize();
    Object size = json ? bytes : Notation.size(bytes);
    String version = member.report().getVersion();
    String health = findings.health(member);
    List<String> labels = findings.labels(member);
    OutputRow row =
        new OutputRow()
            .with("name", member.member().getName())
            .with("id", Notation.id(member.member().getID()))
            .with("role", missed ? "unreachable" : findings.role(member))
            .with("lag", known ? member.lag() : null)
            .with(json ? "size_bytes" : "size", known ? size : null)
            .with("version", version.isEmpty() ? null : version)
            .with("client_urls", member.member().getClientURLsList());
    return json
        ? row.with("raft_index", known ? member.status().getRaftIndex() : null)
            .with("health", health)
            .with("findings", labels)
        : row.with("findings", String.join(", ", labels))
            .styled(
                labels.isEmpty() ? TextStyle.PLAIN : style(missed || health.equals("critical")));
  }
}
