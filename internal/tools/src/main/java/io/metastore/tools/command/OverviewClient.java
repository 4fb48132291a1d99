package io.metastore.tools.command;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.CallerReport;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.KeyInterval;
import io.metastore.core.message.LeaseTimeToLiveRequest;
import io.metastore.core.message.LeaseTimeToLiveResponse;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.RevisionAtRequest;
import io.metastore.core.message.RevisionAtResponse;
import io.metastore.core.message.TrafficReport;
import io.metastore.protocol.Call;
import io.metastore.protocol.ToolCalls;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reader of a cluster's reports. It keeps its connection and its login while they work, and then
 * tries each endpoint. Belongs to one thread.
 */
final class OverviewClient implements AutoCloseable {
  /** Time for which a member waits for a silent one before it reports. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private static final OverviewRequest ALL = OverviewRequest.getDefaultInstance();

  private final ConnectOptions options;
  private @Nullable RemoteMember member;

  OverviewClient(ConnectOptions options) {
    this.options = options;
  }

  TrafficReport traffic() throws IOException {
    Map<URI, Status> failures = new LinkedHashMap<>();
    return read(ToolCalls.TRAFFIC, ALL, options.endpoints(), options.requestTimeout(), failures)
        .orElseThrow(() -> explain(failures));
  }

  /** Returns the keys that the user may read. etcd does not tell, and so gives none. */
  List<KeyInterval> readable() throws IOException {
    return ask(ToolCalls.CALLER, ALL).map(CallerReport::getReadableList).orElse(List.of());
  }

  /** Returns the times of a lease without its keys, which the user may not all be able to read. */
  LeaseTimeToLiveResponse leaseTimes(long id) throws IOException {
    return ask(Call.LEASE_TTL, LeaseTimeToLiveRequest.newBuilder().setID(id).build()).orElseThrow();
  }

  /**
   * Returns the revision that is a number of writes before the newest one; empty if the server
   * leaves no gaps between its revisions.
   */
  Optional<Long> revisionBack(long writes) throws IOException {
    return ask(Call.REVISION_AT, RevisionAtRequest.newBuilder().setWritesBack(writes).build())
        .filter(RevisionAtResponse::hasRevisionBack)
        .map(RevisionAtResponse::getRevisionBack);
  }

  /** Returns a response; empty if the server lacks the method. */
  private <Q extends Message, R extends Message> Optional<R> ask(Call<Q, R> method, Q request)
      throws IOException {
    Map<URI, Status> failures = new LinkedHashMap<>();
    Optional<R> response =
        read(method, request, options.endpoints(), options.requestTimeout(), failures);
    if (response.isEmpty()
        && failures.values().stream()
            .noneMatch(one -> isUnknownCall(one) || code(one) == ErrorCode.NOT_CAPABLE)) {
      throw explain(failures);
    }
    return response;
  }

  /**
   * Returns what the members know of themselves. etcd gives a report without members.
   *
   * @param silent endpoints to try last
   * @return empty if no endpoint answers
   */
  Optional<ClusterReport> cluster(List<URI> silent) throws IOException {
    Map<URI, Status> failures = new LinkedHashMap<>();
    List<URI> endpoints =
        options.endpoints().stream().sorted(Comparator.comparing(silent::contains)).toList();
    Optional<ClusterReport> report =
        read(ToolCalls.CLUSTER, ALL, endpoints, options.requestTimeout().plus(SILENCE), failures);
    return report.isEmpty() && failures.values().stream().anyMatch(OverviewClient::isUnknownCall)
        ? Optional.of(ClusterReport.getDefaultInstance())
        : report;
  }

  /**
   * Returns the report of one endpoint without a login, which needs a quorum and a voter.
   *
   * @throws MetastoreException if there is none, as from etcd
   */
  ClusterReport clusterByPassword(URI endpoint) throws IOException {
    Duration timeout = options.requestTimeout().plus(SILENCE);
    try (RemoteMember asked = RemoteMember.open(endpoint, options)) {
      asked.sendPassword();
      return asked.call(ToolCalls.CLUSTER, OverviewRequest.getDefaultInstance(), timeout);
    } catch (StatusRuntimeException e) {
      throw ClusterFailures.refusal(e.getStatus());
    }
  }

  private <Q extends Message, R extends Message> Optional<R> read(
      Call<Q, R> method,
      Q request,
      List<URI> endpoints,
      Duration timeout,
      Map<URI, Status> failures)
      throws IOException {
    if (member != null) {
      try {
        return Optional.of(member.call(method, request, timeout));
      } catch (StatusRuntimeException e) {
        close(); // the member has stopped, or the token has expired
      }
    }
    for (URI endpoint : endpoints) {
      member = RemoteMember.open(endpoint, options);
      try {
        member.logIn();
        return Optional.of(member.call(method, request, timeout));
      } catch (StatusRuntimeException e) {
        close();
        failures.put(endpoint, e.getStatus());
        if (isDenied(e.getStatus())
            || (isUnknownCall(e.getStatus()) && method.equals(ToolCalls.CLUSTER))) {
          break;
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isUnknownCall(Status status) {
    return status.getCode() == Status.Code.UNIMPLEMENTED;
  }

  private static ErrorCode code(Status status) {
    return ErrorCode.ofText(String.valueOf(status.getDescription()));
  }

  private static boolean isDenied(Status status) {
    return ClusterFailures.exitCode(code(status)) == ExitCodes.DENIED;
  }

  private static RuntimeException explain(Map<URI, Status> failures) {
    List<String> reasons = new ArrayList<>();
    for (Map.Entry<URI, Status> failure : failures.entrySet()) {
      Status status = failure.getValue();
      if (isDenied(status)) {
        return ClusterFailures.refusal(status);
      }
      reasons.add(
          isUnknownCall(status)
              ? failure.getKey() + " runs etcd, which does not report its callers"
              : ClusterFailures.at(failure.getKey(), status));
    }
    return new CommandFailure(ExitCodes.UNAVAILABLE, String.join("; ", reasons));
  }

  @Override
  public void close() {
    if (member != null) {
      member.close();
      member = null;
    }
  }
}
