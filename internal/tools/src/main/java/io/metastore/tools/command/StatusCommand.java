package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import java.io.IOException;
import picocli.CommandLine.Command;

/** Command {@code metastore status}. */
@Command(
    name = "status",
    description = "Say whether the cluster is well, and what to do if not.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:healthy",
      "1:degraded: the cluster serves, but needs attention",
      "2:critical: it refuses reads or writes, does not answer, or is several clusters; or an argument is wrong",
      "9:the user is refused"
    })
final class StatusCommand extends ConnectedCommand {
  @Override
  int run(Metastore store) throws IOException, InterruptedException {
    return print(health());
  }

  private int print(ClusterHealth health) {
    if (out().isJson()) {
      out().json(health.row());
    } else {
      health.print(out());
    }
    // The codes that monitors such as Nagios expect.
    return switch (health.level()) {
      case HEALTHY -> 0;
      case DEGRADED -> 1;
      case CRITICAL -> 2;
    };
  }

  /** Makes a failure to connect critical: the usual exit code 1 would mean degraded. */
  @Override
  CommandFailure explain(MetastoreException e) {
    CommandFailure failure = super.explain(e);
    if (failure.exitCode() == ExitCodes.DENIED) {
      return failure;
    }
    String reason = String.valueOf(failure.getMessage());
    int exitCode = print(ClusterHealth.failed(reason));
    out().flush();
    return new CommandFailure(exitCode, reason);
  }
}
