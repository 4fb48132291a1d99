package io.metastore.tools.command;

import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.client.CommandClient;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.MemberListRequest;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Call;
import io.metastore.protocol.Diagnosis;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * What one client URL says by itself. A member without a leader says so before it asks for a token,
 * in etcd too. So a probe shows a lost quorum although no login works then.
 *
 * @param refusal null unless a server has refused the call
 * @param members null unless the server has listed them
 * @param failure null unless the connection has failed
 */
record EndpointProbe(
    URI url,
    @Nullable ErrorCode refusal,
    @Nullable MemberListResponse members,
    @Nullable Diagnosis failure) {

  boolean leaderless() {
    return refusal == ErrorCode.NO_LEADER;
  }

  boolean learner() {
    return refusal == ErrorCode.NOT_SUPPORTED_FOR_LEARNER;
  }

  Optional<Diagnosis> trouble() {
    return Optional.ofNullable(
        leaderless() ? Diagnosis.noQuorumOrElection(url.toString()) : failure);
  }

  /** Probes all URLs at once. Only the options' own endpoints get the user's password. */
  static List<EndpointProbe> of(List<URI> urls, ConnectOptions options)
      throws IOException, InterruptedException {
    Map<URI, EndpointProbe> probes = new ConcurrentHashMap<>();
    try (TaskScope scope = TaskScope.open("metastore")) {
      urls.stream()
          .distinct()
          .forEach(url -> scope.fork("probe", () -> probes.put(url, of(url, options))));
      scope.join();
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e);
    }
    return urls.stream().distinct().map(url -> Objects.requireNonNull(probes.get(url))).toList();
  }

  private static EndpointProbe of(URI url, ConnectOptions options) throws IOException {
    try (RemoteMember member = RemoteMember.open(url, options)) {
      member.requireLeader();
      if (options.endpoints().contains(url)) {
        member.logIn();
      }
      MemberListResponse members =
          member.call(
              Call.MEMBERS, MemberListRequest.getDefaultInstance(), options.requestTimeout());
      return new EndpointProbe(url, null, members, null);
    } catch (StatusRuntimeException e) {
      ErrorCode code = ErrorCode.ofText(String.valueOf(e.getStatus().getDescription()));
      return code == ErrorCode.OTHER
          ? new EndpointProbe(url, null, null, CommandClient.diagnose(url, e.getStatus()))
          : new EndpointProbe(url, code, null, null);
    }
  }
}
