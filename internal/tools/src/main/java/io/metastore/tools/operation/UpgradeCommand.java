package io.metastore.tools.operation;

import io.metastore.core.message.UpgradeStatus;
import io.metastore.protocol.Call;
import io.metastore.protocol.UpgradeObstacle;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.context.ClusterAccess;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Command {@code metastore upgrade}, whose subcommands show and raise the cluster version. */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = "Show the version of a cluster, and raise it when all members are upgraded.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done",
      "1:no endpoint answers, or a member keeps the version from being raised",
      "2:an argument cannot be used"
    })
public final class UpgradeCommand implements Runnable {
  private static final String ENDPOINTS =
      "The cluster is chosen as for `metastore get`, and named on standard error. Several"
          + " endpoints are tried in turn.";

  private final PrintStream out;
  private final StandardStreams streams;

  @Spec private CommandSpec spec = CommandSpec.create();

  private UpgradeCommand(PrintStream out, StandardStreams streams) {
    this.out = out;
    this.streams = streams;
  }

  /** Returns the command with its subcommands, which print to a stream. */
  public static CommandLine commandLine(PrintStream out, StandardStreams streams) {
    return new CommandLine(new UpgradeCommand(out, streams));
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "say what to do: status or finalize");
  }

  /** Command {@code metastore upgrade status}. */
  @Command(
      name = "status",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {"Show the cluster version, and what each member supports.", ENDPOINTS})
  int status(
      @Mixin AccessFlags members,
      @Option(names = "--json", description = "Print a JSON object instead of a table.")
          boolean json)
      throws IOException {
    UpgradeReport report = new UpgradeReport(client(members).call(Call.UPGRADE_STATUS));
    if (json) {
      out.println(report.json());
    } else {
      report.table().forEach(out::println);
      out.println(report.advice());
    }
    return 0;
  }

  /** Command {@code metastore upgrade finalize}. */
  @Command(
      name = "finalize",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Raise the cluster version to the newest one that the members support.",
        "Afterwards no member can go back to a release without that version. All members must"
            + " answer, and support the same newest version. A replica that does not answer is ignored.",
        ENDPOINTS
      })
  int upgrade(@Mixin AccessFlags members) throws IOException {
    UpgradeClient client = client(members);
    // Without this check, a cluster of two releases might be raised to a version between them.
    int before = unobstructed(client.call(Call.UPGRADE_STATUS)).getVersion();
    int after = unobstructed(client.call(Call.UPGRADE_FINALIZE)).getVersion();
    out.println(
        after == before
            ? "The cluster version is " + after + " already."
            : "The cluster version is raised from " + before + " to " + after + ".");
    return 0;
  }

  private UpgradeClient client(AccessFlags members) throws IOException {
    ClusterAccess access = members.resolveUnlessNamed(streams);
    return new UpgradeClient(
        access.connection(streams),
        access.timeout().orElse(UpgradeClient.TIMEOUT),
        spec.commandLine().getErr());
  }

  private static UpgradeStatus unobstructed(UpgradeStatus status) throws IOException {
    Optional<String> obstacle = UpgradeObstacle.of(status);
    if (obstacle.isPresent()) {
      throw new IOException(
          "the cluster version is " + status.getVersion() + ", and " + obstacle.get());
    }
    return status;
  }
}
