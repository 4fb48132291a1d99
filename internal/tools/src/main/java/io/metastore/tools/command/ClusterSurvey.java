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
import io.metastore.core.message.StatusResponse;
import io.metastore.protocol.Diagnosis;
import io.metastore.protocol.Obstacle;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.health.ClusterFindings;
import io.metastore.tools.health.MemberState.Contact;
import io.metastore.tools.health.ObservedCluster;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collects the evidence for a verdict on a cluster (ADR 100). Belongs to one thread. */
record ClusterSurvey(Metastore store, OverviewClient overview, ConnectOptions options) {
  /** Longest probe of a URL that has been silent already. */
  private static final Duration SECOND_TRY_MAX = Duration.ofSeconds(2);

  /** Adds a fresh report to the answers of the members. */
  @FunctionalInterface
  interface Reports {
    ClientView addTo(ClientView answers) throws IOException, InterruptedException;
  }

  /** Asks the cluster. Throws only if the user is refused. */
  ClusterHealth run() throws IOException, InterruptedException {
    try {
      return judge(this::askMembers, this::addReport, this::read);
    } catch (MetastoreException e) {
      if (isDenied(e.code())) {
        throw e;
      }
      return CommandClient.isUnreachable(e)
          ? ClusterHealth.failed(ClusterFailures.reason(e))
          : withoutMemberList(e);
    }
  }

  private static boolean isDenied(ErrorCode code) {
    return ClusterFailures.exitCode(code) == ExitCodes.DENIED;
  }

  /**
   * Lets a read decide whether the cluster serves, because a read outlasts an election. The report
   * comes last, so it shows a member that has failed meanwhile.
   *
   * @param read makes a linearizable read, and returns its failure
   */
  static ClusterHealth judge(
      Supplier<ClientView> answers, Reports reports, Supplier<Optional<MetastoreException>> read)
      throws IOException, InterruptedException {
    ClientView first = answers.get();
    boolean settled = first.state().isSettled();
    if (!first.state().knowsLeader()) {
      first = reports.addTo(first);
      if (first.state().lacksQuorum()) {
        return new ClusterHealth(first, List.of());
      }
    }
    Optional<MetastoreException> failure = read.get();
    if (failure.isEmpty() && settled) {
      ClientView now = reports.addTo(first);
      if (now.state().isSettled() && !disagrees(now.state())) {
        return new ClusterHealth(now, List.of());
      }
    }
    ClientView later = reports.addTo(answers.get());
    if (failure.isPresent() && leaderTerm(later) > leaderTerm(first)) {
      failure = read.get();
    }
    return new ClusterHealth(later, failure.map(e -> whyNoRead(e, later)).orElse(List.of()));
  }

  /** A member that has answered the command, but not the later report, may have failed between. */
  private static boolean disagrees(ObservedCluster cluster) {
    return cluster.members().stream()
        .anyMatch(each -> each.answers() && each.contact() != Contact.UP && !each.isReplica());
  }

  private static long leaderTerm(ClientView view) {
    return view.state().newestWithLeader().map(StatusResponse::getRaftTerm).orElse(0L);
  }

  private ClientView askMembers() {
    Map<ClusterMember, StatusReport> members = store.admin().memberStatuses();
    if (members.values().stream().noneMatch(ClusterSurvey::hasLeader)) {
      for (StatusReport report : members.values()) {
        if (report instanceof StatusReport.Failed(RefusedException refusal)) {
          throw refusal;
        }
      }
    }
    return new ClientView(members, null, List.of(), options.endpoints());
  }

  private static boolean hasLeader(StatusReport report) {
    return report instanceof StatusReport.Answered own && own.status().raft().leaderId() != 0;
  }

  private static List<URI> urls(
      ClientView view, Predicate<Map.Entry<ClusterMember, StatusReport>> wanted) {
    var members = view.members().entrySet().stream().filter(wanted);
    return members.flatMap(member -> member.getKey().clientUrls().stream()).toList();
  }

  private ClientView addReport(ClientView view) throws IOException, InterruptedException {
    List<URI> endpoints = options.endpoints();
    List<EndpointProbe> probes = new ArrayList<>();
    List<URI> known = urls(view, each -> each.getValue() instanceof StatusReport.Answered);
    if (endpoints.size() > 1 && !known.containsAll(endpoints)) {
      // The endpoints may lead to several clusters.
      boolean all = urls(view, each -> true).equals(known);
      probes.addAll(EndpointProbe.of(endpoints, all ? options : brief()));
    }
    // A member with a leader knows most, and a login at any other would wait.
    ClusterReport report =
        overview.cluster(urls(view, each -> !hasLeader(each.getValue()))).orElse(null);
    if (options.user().isPresent()) {
      // A member that is cut off cannot check a token, but answers a probe.
      ClientView reported = new ClientView(view.members(), report, probes, endpoints);
      List<URI> missing =
          urls(view, each -> mayBeCutOff(each.getKey(), reported)).stream()
              .filter(url -> endpoints.getFirst().getScheme().equals(url.getScheme()))
              .filter(url -> HostPort.in(url).isPresent())
              .toList();
      probes.addAll(EndpointProbe.of(missing, brief()));
    }
    return new ClientView(view.members(), report, probes, endpoints);
  }

  private static boolean mayBeCutOff(ClusterMember member, ClientView view) {
    return !member.replica()
        && view.reported(member.id()).filter(ClusterReport.Entry::getAnswers).isEmpty()
        && view.members().get(member) instanceof StatusReport.Failed(MetastoreException e)
        && !Obstacle.of(e).isDefinite();
  }

  private ConnectOptions brief() {
    boolean isLong = options.requestTimeout().compareTo(SECOND_TRY_MAX) > 0;
    return isLong ? options.withRequestTimeout(SECOND_TRY_MAX) : options;
  }

  private Optional<MetastoreException> read() {
    try {
      store.range(Range.of("health").countOnly());
      return Optional.empty();
    } catch (MetastoreException e) {
      // The permission is checked after a quorum has confirmed the read.
      return isDenied(e.code()) ? Optional.empty() : Optional.of(e);
    }
  }

  /** Returns nothing if the findings have the cause: no leader, or an alarm. */
  private static List<Diagnosis> whyNoRead(MetastoreException e, ClientView view) {
    ObservedCluster cluster = view.state();
    boolean alarm = cluster.alarms().stream().anyMatch(one -> one.getAlarm() == AlarmType.CORRUPT);
    if (!cluster.knowsLeader() || (alarm && e.code() == ErrorCode.CORRUPT)) {
      return List.of();
    }
    // Earlier releases have only the code.
    if (e.code() == ErrorCode.MIRROR_INCOMPLETE
        || new ClusterFindings(cluster, false, List.of()).isPartialMirror()) {
      return List.of(Diagnosis.partialMirror());
    }
    String cause = "Reads through " + joined(view) + " fail: " + ClusterFailures.reason(e);
    String remedy =
        cluster.members().size() > 1
            ? "The other members may still serve: try their endpoints."
            : "Check the member's log, and the load on its machine.";
    return List.of(new Diagnosis(cause, remedy));
  }

  /**
   * Judges a cluster that has not listed its members: a login needs a quorum, and a learner serves
   * neither a list nor a read. Its report alone decides then, as in its console.
   */
  private ClusterHealth withoutMemberList(MetastoreException e)
      throws IOException, InterruptedException {
    List<EndpointProbe> probes = EndpointProbe.of(options.endpoints(), brief());
    List<EndpointProbe> answering = probes.stream().filter(one -> one.failure() == null).toList();
    boolean learners = !answering.isEmpty() && answering.stream().allMatch(EndpointProbe::learner);
    List<Diagnosis> problems = new ArrayList<>();
    probes.forEach(probe -> probe.trouble().ifPresent(problems::add));
    for (EndpointProbe probe : answering) {
      try {
        ClusterReport report = overview.clusterByPassword(probe.url());
        var view =
            new ClientView(Map.of(), report, learners ? probes : List.of(), options.endpoints());
        return new ClusterHealth(view, learners ? List.of() : whyNoRead(e, view));
      } catch (MetastoreException refusal) {
        if (learners
            && isDenied(refusal.code())
            && refusal.code() != ErrorCode.INVALID_AUTH_TOKEN) {
          throw refusal;
        } else if (refusal.code() == ErrorCode.AUTH_FAILED) {
          String remedy = "It is wrong, or was set after that member lost its leader.";
          problems.add(new Diagnosis(probe.url() + " refuses the password", remedy));
        }
      }
    }
    ClientView view = new ClientView(Map.of(), null, List.of(), options.endpoints());
    if (!answering.isEmpty() && answering.stream().noneMatch(EndpointProbe::leaderless)) {
      String cause = "No answer from " + joined(view) + ": " + ClusterFailures.reason(e);
      problems.addFirst(new Diagnosis(cause, learners ? "Name a voter in --endpoints." : ""));
    }
    return new ClusterHealth(view, problems);
  }

  private static String joined(ClientView view) {
    return view.endpoints().stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
