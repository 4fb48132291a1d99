package io.metastore.tools.operation;

import io.metastore.api.ConnectOptions;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.context.AccessFlags;
import io.metastore.tools.context.ClusterAccess;
import io.metastore.tools.migrate.Migration;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Command {@code metastore migrate}: moves a running cluster into a new one. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Copy a running cluster of etcd or MetaStore into a new one, with all its revisions.",
      "The command copies the source's state and then its changes, until it is ended. It can be"
          + " started again at any time. The new cluster can be read meanwhile, but takes no"
          + " changes before the cut-over."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:done", "1:failed, or the clusters are different", "2:invalid argument"})
public final class MigrateCommand implements Callable<Integer> {
  private static final String URLS = "<url,...>";
  private static final String USER = "<name:password>";
  private static final String FILE = "<file>";

  private final PrintStream out;
  private final StandardStreams streams;

  @Spec private CommandSpec spec = CommandSpec.create();

  // As in etcdctl make-mirror, the flags of the connection are those of the source.
  @Mixin private AccessFlags sourceFlags = new AccessFlags();

  @Option(names = "--from", paramLabel = URLS, description = "Client URLs of the source.")
  private @Nullable String from;

  @Option(names = "--to", paramLabel = URLS, description = "Client URLs of the new cluster.")
  private @Nullable String to;

  @Option(
      names = "--verify",
      description = "Copy up to the present, compare the clusters, and end.")
  private boolean verify;

  @Option(
      names = "--cut-over",
      description =
          "Copy up to the present, make the source refuse changes, copy the rest, compare the"
              + " clusters, make the new cluster take changes if they are equal, and end.")
  private boolean cutOver;

  @Option(
      names = "--no-verify",
      description = "With --cut-over: do not compare the clusters, so that writes pause less long.")
  private boolean noVerify;

  @Option(names = "--fence", description = "Only make the source refuse changes, and end.")
  private boolean fence;

  @Option(names = "--unfence", description = "Make the source take changes again, and end.")
  private boolean unfence;

  @Option(
      names = "--lease-time",
      paramLabel = "<seconds>",
      defaultValue = "60",
      description =
          "Shortest time that leases live after the cut-over, until their clients use the new"
              + " cluster. Default: ${DEFAULT-VALUE}")
  private long leaseSeconds;

  @Option(
      names = "--work-dir",
      paramLabel = "<path>",
      defaultValue = ".",
      description = "Folder with room for a snapshot of the source. Default: the current folder")
  private Path folder = Path.of("");

  @Option(
      names = "--from-context",
      paramLabel = "<context>",
      description = "Named context with the endpoints and credentials of the source.")
  private @Nullable String fromContext;

  @Option(
      names = "--to-context",
      paramLabel = "<context>",
      description = "Named context with the endpoints and credentials of the new cluster.")
  private @Nullable String toContext;

  @Option(
      names = "--from-user",
      paramLabel = USER,
      description = "User of the source with the role root, if authentication is on.")
  private @Nullable String fromUser;

  @Option(
      names = "--to-user",
      paramLabel = USER,
      description = "User of the new cluster. Default: --from-user, unless --to-context is given")
  private @Nullable String toUser;

  @Option(
      names = "--from-cacert",
      paramLabel = FILE,
      description = "Authorities that are trusted to sign the source's certificates, as PEM.")
  private @Nullable String fromAuthorities;

  @Option(
      names = "--from-cert",
      paramLabel = FILE,
      description = "Client certificate for the source, as PEM.")
  private @Nullable String fromCertificate;

  @Option(names = "--from-key", paramLabel = FILE, description = "Its key, as PEM.")
  private @Nullable String fromKey;

  @Option(
      names = "--to-cacert",
      paramLabel = FILE,
      description = "The same three files for the new cluster.")
  private @Nullable String toAuthorities;

  @Option(names = "--to-cert", paramLabel = FILE)
  private @Nullable String toCertificate;

  @Option(names = "--to-key", paramLabel = FILE)
  private @Nullable String toKey;

  /** Creates the command, which prints to a stream. */
  public MigrateCommand(PrintStream out, StandardStreams streams) {
    this.out = out;
    this.streams = streams;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (from == null && fromContext == null && !sourceFlags.namesCluster()) {
      throw refused("--from is missing: the client URLs of the source, or --from-context");
    }
    if ((from != null || fromContext != null) && sourceFlags.namesCluster()) {
      throw refused("--endpoints and --context name the source too: leave them out, or --from");
    }
    ClusterAccess sourceAccess =
        sourceFlags.namesCluster()
            ? typed("--from", null, fromUser, fromAuthorities, fromCertificate, fromKey)
                .over(sourceFlags.resolveUnlessNamed(streams))
            : typed("--from", from, fromUser, fromAuthorities, fromCertificate, fromKey)
                .over(sourceFlags.typed())
                .completeNamed(fromContext, streams);
    ConnectOptions source = sourceAccess.connection("--from", "--from-", streams);
    if (noVerify && verify) {
      throw refused("--verify and --no-verify exclude each other");
    }
    if (noVerify && !cutOver) {
      throw refused("--no-verify needs --cut-over");
    }
    try (MigrationOutput output = new MigrationOutput(out, spec.commandLine().getErr())) {
      if (fence || unfence) {
        if (fence && unfence) {
          throw refused("--fence and --unfence exclude each other");
        }
        long revision = Migration.fence(source, fence, output);
        output.step(
            fence
                ? "The cluster refuses changes after revision " + revision + "."
                : "The cluster takes changes again.");
        return 0;
      }
      return migrate(source, output);
    }
  }

  private int migrate(ConnectOptions source, MigrationOutput output)
      throws IOException, InterruptedException {
    if (to == null && toContext == null) {
      throw refused("--to is missing: the client URLs of the new cluster, or --to-context");
    }
    if (leaseSeconds < 1) {
      throw refused("--lease-time must be at least 1: " + leaseSeconds);
    }
    ConnectOptions target =
        typed("--to", to, toUser, toAuthorities, toCertificate, toKey)
            .over(sharedWithTarget(source))
            .completeNamed(toContext, streams)
            .connection("--to", "--to-", streams);
    try (Migration migration = Migration.between(source, target, folder, output, output)) {
      if (cutOver) {
        return exitCode(migration.cutOver(!noVerify, Duration.ofSeconds(leaseSeconds)));
      }
      if (verify) {
        return exitCode(migration.verify());
      }
      migration.follow();
      return 0;
    }
  }

  /** Returns the time limit, and by default the user that a flag names for the source. */
  private ClusterAccess sharedWithTarget(ConnectOptions source) {
    ClusterAccess typed = sourceFlags.typed();
    AccessFlags shared = new AccessFlags();
    shared.set("command-timeout", typed.get("command-timeout").orElse(null));
    if (toUser == null
        && toContext == null
        && (fromUser != null || typed.get("user").isPresent())) {
      shared.set("user", source.user().orElseThrow().name());
      shared.set("password", source.user().orElseThrow().password());
    }
    return shared.typed();
  }

  /** Returns the flags that begin with {@code --from} or {@code --to}. */
  private ClusterAccess typed(
      String flag,
      @Nullable String urls,
      @Nullable String user,
      @Nullable String authorities,
      @Nullable String certificate,
      @Nullable String key) {
    if (user != null && user.indexOf(':') < 1) {
      throw refused(flag + "-user needs a name and a password: <name>:<password>");
    }
    AccessFlags flags = new AccessFlags();
    // The list may end with a comma, as a script's loop writes it.
    flags.set("endpoints", urls == null ? null : urls.replaceFirst(",+$", ""));
    flags.set("user", user);
    flags.set("cacert", authorities);
    flags.set("cert", certificate);
    flags.set("key", key);
    return flags.typed();
  }

  private static int exitCode(boolean equal) {
    return equal ? 0 : ExitCodes.FAILED;
  }

  private ParameterException refused(String reason) {
    return new ParameterException(spec.commandLine(), reason);
  }
}
