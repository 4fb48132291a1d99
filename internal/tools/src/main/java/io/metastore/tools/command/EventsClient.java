package io.metastore.tools.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.ClusterReport;
import io.metastore.core.message.OverviewRequest;
import io.metastore.protocol.ToolCalls;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reader of the members' events. It does not log in, because that needs a quorum. Stateless. */
final class EventsClient {
  /** Time for which a member waits for a silent one before it reports. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private EventsClient() {}

  /** Returns the report of the first endpoint that can collect events. */
  static ClusterReport read(ConnectOptions options, OverviewRequest request) throws IOException {
    List<String> reasons = new ArrayList<>();
    for (URI endpoint : options.endpoints()) {
      try (RemoteMember member = RemoteMember.open(endpoint, options)) {
        member.sendPassword();
        return member.call(ToolCalls.CLUSTER, request, options.requestTimeout().plus(SILENCE));
      } catch (StatusRuntimeException e) {
        reasons.add(reason(endpoint, e.getStatus()));
      }
    }
    throw new CommandFailure(ExitCodes.UNAVAILABLE, String.join("; ", reasons));
  }

  /** Returns why an endpoint has failed. Throws if the others would refuse the user too. */
  private static String reason(URI endpoint, Status status) {
    ErrorCode code = ErrorCode.ofText(String.valueOf(status.getDescription()));
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      return endpoint + " runs etcd, which has no events: read its log";
    }
    if (ClusterFailures.exitCode(code) == ExitCodes.DENIED) {
      throw ClusterFailures.refusal(status);
    }
    return ClusterFailures.at(endpoint, status);
  }
}
