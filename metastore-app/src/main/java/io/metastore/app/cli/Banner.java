package io.metastore.app.cli;

import io.metastore.api.AutoCluster;
import io.metastore.api.file.ShellWords;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.config.value.LogFormat;
import io.metastore.app.version.Versions;
import io.metastore.protocol.Diagnosis;
import io.metastore.raft.Node;
import io.metastore.raft.ProgramGate;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Text that a server prints to standard output when it listens: its addresses and a first command.
 */
final class Banner {
  private static final Duration REPLAY_MAX = Duration.ofMinutes(1);

  private Banner() {}

  /** Returns true if a member is a cluster of one, although its settings list other members. */
  static boolean isAlone(ServerConfig config, Node node) throws InterruptedException {
    // That is certain only when the member is ready. One that is alone waits for nobody.
    return config.membership().automatic().isEmpty()
        && ProgramGate.of(node).ignoresItsList()
        && node.awaitReady(REPLAY_MAX)
        && ProgramGate.of(node).ignoresItsList();
  }

  /**
   * Prints the text, unless the log format is JSON, because a program then reads the output.
   *
   * @param alone see {@link #isAlone}
   */
  static void print(ServerConfig config, boolean alone, PrintStream out) {
    if (config.service().log().format() == LogFormat.JSON) {
      return;
    }
    URI url = config.member().advertiseClientUrls().getFirst();
    String endpoint = url.getScheme().equals("http") ? url.getAuthority() : url.toString();
    String clients = list(config.member().clientUrls()) + "  (etcd v3 API over gRPC";
    List<URI> http = config.service().http().urls();
    // With addresses of its own, HTTP is not served on the others.
    String separate = http.isEmpty() ? "; " : ")\n  http     " + list(http) + "  (";
    Optional<AutoCluster> automatic = config.membership().automatic();
    out.println(
        """

        MetaStore %s is serving as %s

          clients  %sHTTP: /health, /metrics, ...)
          peers    %s
          data     %s  (%s engine)

          Try      metastore --endpoints=%s%s put hello world
        """
            .formatted(
                Versions.metastore(),
                automatic.isPresent()
                    ? "an instance of an automatic cluster"
                    : config.member().name()
                        + ", in a cluster of "
                        + (alone ? 1 : config.cluster().initialCluster().size()),
                clients + separate,
                automatic
                    .map(cluster -> String.join(", ", cluster.addresses()))
                    .orElse(list(config.member().peerUrls())),
                config.member().namedDirectory(),
                config.engine().name(),
                ShellWords.quoted(endpoint.toString()),
                config.service().auth().rootPasswordFile().isPresent() ? " --user=root" : ""));
    if (alone) {
      out.println("  Warning  " + Diagnosis.ignoredList(config.member().name()).text() + "\n");
    }
    out.flush();
  }

  private static String list(List<URI> urls) {
    return String.join(", ", urls.stream().map(URI::toString).toList());
  }
}
