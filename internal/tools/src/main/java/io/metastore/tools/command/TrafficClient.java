package io.metastore.tools.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.metastore.api.ConnectOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.client.EtcdMethods;
import io.metastore.client.RemoteMember;
import io.metastore.core.message.OverviewRequest;
import io.metastore.core.message.TrafficReport;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reader of a cluster's traffic. It keeps its connection and its login while they work, and then
 * tries each endpoint. Belongs to one thread.
 */
final class TrafficClient implements AutoCloseable {
  private final ConnectOptions options;
  private @Nullable RemoteMember member;

  TrafficClient(ConnectOptions options) {
    this.options = options;
  }

  TrafficReport read() throws IOException {
    try {
      return member == null ? connect() : ask(member);
    } catch (StatusRuntimeException e) {
      return connect(); // the member has stopped, or the token has expired
    }
  }

  private TrafficReport connect() throws IOException {
    List<String> failures = new ArrayList<>();
    for (URI endpoint : options.endpoints()) {
      close();
      member = RemoteMember.open(endpoint, options);
      try {
        member.logIn();
        return ask(member);
      } catch (StatusRuntimeException e) {
        Status status = e.getStatus();
        String text = String.valueOf(status.getDescription());
        if (ClusterFailures.exitCode(ErrorCode.ofText(text)) == ExitCodes.DENIED) {
          throw new CommandFailure(
              ExitCodes.DENIED, "--callers needs a user with the role root (--user): " + text);
        }
        failures.add(
            status.getCode() == Status.Code.UNIMPLEMENTED
                ? endpoint + " runs etcd or an earlier release, which does not report its callers"
                : endpoint + ": " + RemoteMember.reason(status));
      }
    }
    throw new CommandFailure(ExitCodes.UNAVAILABLE, String.join("; ", failures));
  }

  private TrafficReport ask(RemoteMember connected) {
    return connected.call(
        EtcdMethods.TRAFFIC, OverviewRequest.getDefaultInstance(), options.requestTimeout());
  }

  @Override
  public void close() {
    if (member != null) {
      member.close();
      member = null;
    }
  }
}
