package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.StatusReport;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.net.HostPort;
import io.metastore.client.CommandClient;
import io.metastore.core.message.AlarmType;
import io.metastore.core.message.ClusterReport;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collects the evidence for a verdict on a cluster (ADR 100). Belongs to one thread. */
record ClusterSurvey(Metastore store, OverviewClient overview, ConnectOptions options) {
  /** Longest probe of a URL that has been silent already. */
  private static final Duration SECOND_TRY_MAX = Duration.ofSeconds(2);

  /** Source of the present view. */
  @FunctionalInterface
  interface Views {
    ClientView take() throws IOException, InterruptedException;
  }

  /** Asks the cluster. Throws only if the user is refused. */
  ClusterHealth run() throws IOException {
    try {
      return survey();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCodes.FAILED, "interrupted");
    }
  }

  private ClusterHealth survey() throws IOException, InterruptedException {
    try {
      return judge(this::view, this::read);
    } catch (MetastoreException e) {
      if (ClusterFailures.exitCode(e.code()) == ExitCodes.DENIED) {
        throw e;
      }
      return withoutMemberList(e);
    }
  }

  /**
   * Lets a read decide whether the cluster serves. A view may be from the middle of an election,
   * which a read outlasts, as those of other clients do.
   *
   * @param read makes a linearizable read, and returns its failure
   */
  static ClusterHealth judge(Views views, Supplier<Optional<MetastoreException>> read)
      throws IOException, InterruptedException {
    ClientView first = views.take();
    if (first.lacksQuorum()) {
      return new ClusterHealth(first, List.of());
    }
    Optional<MetastoreException> failure = read.get();
    if (failure.isEmpty() && first.isSettled()) {
      return new ClusterHealth(first, List.of());
    }
    ClientView later = views.take();
    if (failure.isPresent() && later.leaderTerm() > first.leaderTerm()) {
      failure = read.get();
    }
    return new ClusterHealth(later, failure.map(e -> whyNoRead(e, later)).orElse(List.of()));
  }

  private ClientView view() throws IOException, InterruptedException {
    Map<ClusterMember, StatusReport> members = store.admin().memberStatuses();
    // A member with a leader knows most, and a login at any other would wait.
    List<URI> last =
        members.entrySet().stream()
            .filter(member -> !ClientView.hasLeader(member.getValue()))
            .flatMap(member -> member.getKey().clientUrls().stream())
            .toList();
    if (members.values().stream().noneMatch(ClientView::hasLeader)) {
      for (StatusReport report : members.values()) {
        if (report instanceof StatusReport.Failed(RefusedException refusal)) {
          throw refusal;
        }
      }
    }
    ClusterReport report = overview.cluster(last).orElse(null);
    List<EndpointProbe> probes = new ArrayList<>(probeEndpoints(members));
    probes.addAll(probeMissing(new ClientView(members, report, List.of(), options.endpoints())));
    return new ClientView(members, report, probes, options.endpoints());
  }

  /** Probes the endpoints, unless they are known to lead to one cluster. */
  private List<EndpointProbe> probeEndpoints(Map<ClusterMember, StatusReport> members)
      throws IOException, InterruptedException {
    List<URI> known =
        members.entrySet().stream()
            .filter(member -> member.getValue() instanceof StatusReport.Answered)
            .flatMap(member -> member.getKey().clientUrls().stream())
            .toList();
    List<URI> endpoints = options.endpoints();
    if (endpoints.size() == 1 || known.containsAll(endpoints)) {
      return List.of();
    }
    boolean allAnswer = members.values().stream().allMatch(StatusReport.Answered.class::isInstance);
    return EndpointProbe.of(endpoints, allAnswer ? options : brief());
  }

  /** Probes missing members without a token, which a member that is cut off cannot check. */
  private List<EndpointProbe> probeMissing(ClientView view)
      throws IOException, InterruptedException {
    String scheme = options.endpoints().getFirst().getScheme();
    List<URI> urls =
        view.members().entrySet().stream()
            .filter(member -> !member.getKey().replica() && !view.isReportedUp(member.getKey()))
            .filter(
                member ->
                    member.getValue() instanceof StatusReport.Failed(MetastoreException e)
                        && !Obstacle.of(e).isDefinite())
            .flatMap(member -> member.getKey().clientUrls().stream())
            .filter(url -> scheme.equals(url.getScheme()) && HostPort.in(url).isPresent())
            .toList();
    return urls.isEmpty() || options.user().isEmpty() ? List.of() : EndpointProbe.of(urls, brief());
  }

  private ConnectOptions brief() {
    return options.requestTimeout().compareTo(SECOND_TRY_MAX) > 0
        ? options.withRequestTimeout(SECOND_TRY_MAX)
        : options;
  }

  private Optional<MetastoreException> read() {
    try {
      store.range(Range.of("health").countOnly());
      return Optional.empty();
    } catch (MetastoreException e) {
      // The permission is checked after a quorum has confirmed the read.
      return ClusterFailures.exitCode(e.code()) == ExitCodes.DENIED
          ? Optional.empty()
          : Optional.of(e);
    }
  }

  /** Returns nothing if the findings have the cause: no leader, or an alarm. */
  private static List<String> whyNoRead(MetastoreException e, ClientView view) {
    ClusterReport report = view.report();
    boolean alarm =
        report.getAlarmsList().stream().anyMatch(each -> each.getAlarm() == AlarmType.CORRUPT);
    if (!view.knowsLeader() || (alarm && e.code() == ErrorCode.CORRUPT)) {
      return List.of();
    }
    // Earlier releases have only the code.
    if (e.code() == ErrorCode.MIRROR_INCOMPLETE || new ClusterFindings(report).isPartialMirror()) {
      return List.of(Diagnosis.partialMirror().text());
    }
    return List.of(
        "Reads through %s fail: %s. %s"
            .formatted(
                joined(view.endpoints()),
                ClusterFailures.reason(e),
                report.getMembersCount() > 1
                    ? "The other members may still serve: try their endpoints."
                    : "Check the member's log, and the load on its machine."));
  }

  /** Judges a cluster that has not listed its members, usually because a login needs a quorum. */
  private ClusterHealth withoutMemberList(MetastoreException e)
      throws IOException, InterruptedException {
    if (CommandClient.isUnreachable(e)) {
      return new ClusterHealth(ClientView.EMPTY, List.of(ClusterFailures.reason(e)));
    }
    List<EndpointProbe> probes = EndpointProbe.of(options.endpoints(), brief());
    List<URI> answering =
        probes.stream().filter(each -> each.unreachable() == null).map(EndpointProbe::url).toList();
    List<String> problems = whyNoMembers(e, probes);
    ClusterReport report =
        overview
            .clusterByPassword(
                answering,
                url ->
                    problems.add(
                        url
                            + " refuses the password. It is wrong, or was set after that member lost its leader."))
            .orElse(null);
    if (report == null) {
      return new ClusterHealth(ClientView.EMPTY, problems);
    }
    ClientView view = new ClientView(Map.of(), report, List.of(), options.endpoints());
    return new ClusterHealth(view, whyNoRead(e, view));
  }

  private List<String> whyNoMembers(MetastoreException e, List<EndpointProbe> probes) {
    List<String> problems = new ArrayList<>();
    String leaderless =
        probes.stream()
            .filter(EndpointProbe::leaderless)
            .map(probe -> probe.url().toString())
            .findFirst()
            .orElse(null);
    if (leaderless != null) {
      problems.add(Diagnosis.noQuorumOrElection(leaderless).text());
    } else if (probes.stream().anyMatch(probe -> probe.unreachable() == null)) {
      problems.add(
          "No answer from " + joined(options.endpoints()) + ": " + ClusterFailures.reason(e));
    }
    for (EndpointProbe probe : probes) {
      Diagnosis unreachable = probe.unreachable();
      if (unreachable != null) {
        problems.add(unreachable.text());
      }
    }
    return problems;
  }

  private static String joined(List<URI> urls) {
    return urls.stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
