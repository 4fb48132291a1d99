package io.metastore.tools.command;

import io.metastore.api.ClusterMember;
import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.StatusReport;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.net.HostPort;
import io.metastore.client.CommandClient;
import io.metastore.core.message.ClusterReport;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the evidence for a verdict on a cluster (ADR 100). Belongs to one thread. */
record ClusterSurvey(Metastore store, OverviewClient overview, ConnectOptions options) {
  /** Longest probe of a URL that has been silent already. */
  private static final Duration SECOND_TRY_MAX = Duration.ofSeconds(2);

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
      ClientView view = view();
      try {
        if (view.knowsLeader()) {
          read();
        }
        return new ClusterHealth(view, List.of());
      } catch (MetastoreException e) {
        // The members have answered before the read, and may have lost their leader since.
        ClientView later = view();
        return new ClusterHealth(later, later.knowsLeader() ? List.of(failedRead(e)) : List.of());
      }
    } catch (MetastoreException e) {
      if (ClusterFailures.exitCode(e.code()) == ExitCodes.DENIED) {
        throw e;
      }
      return withoutMemberList(e);
    }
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

  private void read() {
    try {
      store.range(Range.of("health").countOnly());
    } catch (RefusedException e) {
      // The permission is checked after a quorum has confirmed the read.
      if (ClusterFailures.exitCode(e.code()) != ExitCodes.DENIED) {
        throw e;
      }
    }
  }

  private String failedRead(MetastoreException e) {
    return "Reads through %s fail: %s. The other members may still serve: try their endpoints."
        .formatted(endpoints(), ClusterFailures.reason(e));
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
    ClusterReport report = overview.clusterByPassword(answering).orElse(null);
    if (report == null) {
      return new ClusterHealth(ClientView.EMPTY, whyNoMembers(e, probes));
    }
    ClientView view = new ClientView(Map.of(), report, List.of(), options.endpoints());
    return new ClusterHealth(view, view.knowsLeader() ? List.of(failedRead(e)) : List.of());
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
      problems.add("No answer from " + endpoints() + ": " + ClusterFailures.reason(e));
    }
    for (EndpointProbe probe : probes) {
      Diagnosis unreachable = probe.unreachable();
      if (unreachable != null) {
        problems.add(unreachable.text());
      }
    }
    return problems;
  }

  private String endpoints() {
    return options.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
