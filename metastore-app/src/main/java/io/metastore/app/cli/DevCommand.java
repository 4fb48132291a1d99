package io.metastore.app.cli;

import io.metastore.api.file.ClosedFolders;
import io.metastore.tools.ExitCodes;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Command {@code metastore dev}: runs a cluster on this machine, with one process per member. */
@Command(
    name = "dev",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description =
        "Run a cluster on this machine, with one process per member, until Ctrl-C stops it.%n")
final class DevCommand implements Callable<Integer> {
  private static final int NODES_MAX = 9;
  private static final int PORTS_PER_MEMBER = 10;

  private final PrintStream out;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--nodes",
      paramLabel = "<count>",
      description = "Number of members, 1 to 9. Default: 3",
      defaultValue = "3")
  private int nodes;

  @Option(
      names = "--dir",
      paramLabel = "<path>",
      description =
          "Directory for the data and the log of each member. Existing data are used."
              + " Default: metastore-dev",
      defaultValue = "metastore-dev")
  private Path folder = Path.of("metastore-dev");

  @Option(
      names = "--port",
      paramLabel = "<port>",
      description =
          "Client port of the first member. Its peer port is one higher, and the ports of each"
              + " further member are 10 higher. Default: 2379",
      defaultValue = "2379")
  private int port;

  @Option(
      names = "--storage",
      paramLabel = "<engine>",
      description = "Storage engine. Default: rocksdb",
      defaultValue = "rocksdb")
  private String storage = "rocksdb";

  @Option(
      names = "--tls",
      description =
          "Encrypt all connections, and demand a certificate of each client and member. New"
              + " certificates are in the folder tls of the directory.")
  private boolean tls;

  DevCommand(PrintStream out) {
    this.out = out;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (nodes < 1 || nodes > NODES_MAX) {
      throw new ParameterException(spec.commandLine(), "--nodes must be 1 to " + NODES_MAX);
    }
    Path home = ClosedFolders.createNamed(folder.toAbsolutePath());
    DevSecurity security = tls ? DevSecurity.withTls(home.resolve("tls")) : DevSecurity.NONE;
    List<String> cluster = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      cluster.add(name(i) + "=" + DevMember.peerUrl(security, clientPort(i)));
    }
    List<String> flags =
        List.of("--initial-cluster=" + String.join(",", cluster), "--storage=" + storage);
    List<DevMember> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      members.add(new DevMember(name(i), home.resolve(name(i)), clientPort(i), security, flags));
    }
    DevCluster running = new DevCluster(members, security, out);
    // The thread of a shutdown hook. Before the first start, so that a signal during the start
    // stops the members too.
    Thread hook = Thread.ofPlatform().name("metastore-dev-stop").unstarted(() -> halt(running));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      if (running.start()) {
        running.execute(System.in);
      }
      return ExitCodes.FAILED;
    } finally {
      running.stop();
      remove(hook);
    }
  }

  /** Ends the process after a signal. The JVM's exit code would be 128 plus the signal's number. */
  private static void halt(DevCluster running) {
    running.stop();
    Runtime.getRuntime().halt(0);
  }

  /** Removes the hook, so that the exit code is that of the command. */
  private static void remove(Thread hook) throws InterruptedException {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM runs the hook already, which ends the process.
      hook.join();
    }
  }

  private static String name(int index) {
    return "n" + (index + 1);
  }

  private int clientPort(int index) {
    return port + index * PORTS_PER_MEMBER;
  }
}
