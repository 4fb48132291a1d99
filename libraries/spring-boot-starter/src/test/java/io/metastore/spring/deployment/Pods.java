package io.metastore.spring.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.support.MemberNetwork;
import io.metastore.testkit.ShortJvm;
import io.metastore.testkit.network.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stand-in for a container platform. Each process gets a new IP address, and one name has the
 * addresses of all that run. Belongs to one thread.
 */
final class Pods implements AutoCloseable {
  private static final Pattern UNUSED_JAR =
      Pattern.compile("spring-cloud|spring-web|actuator|tomcat|validat|jackson|junit");

  final List<Pod> all = new ArrayList<>();
  final List<Pod> running = new ArrayList<>();

  private final Path folder;
  private final String classPath;
  private final int port = FreePorts.next();

  Pods(Path folder) throws IOException {
    this.folder = folder;
    classPath = jars(folder);
    // The election timeout is long, because an election that nobody has asked for may fail calls.
    String election = System.getProperty("metastore.deployments.election-timeout", "4s");
    Files.writeString(
        folder.resolve("application.properties"),
        """
      spring.config.import=metastore:
      logging.level.io.metastore.spring.config=warn
      spring.task.scheduling.pool.size=4
      metastore.auto-cluster.token=deployments
      metastore.auto-cluster.min-voters=1
      metastore.auto-cluster.addresses=program.test:%d
      metastore.auto-cluster.election-timeout=%s
      """
            .formatted(port, election));
    publish(List.of());
  }

  /** Returns the class path without folders, which an archive of classes cannot have. */
  private static String jars(Path folder) {
    List<String> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      File file = new File(entry);
      if (!entry.isEmpty() && file.isDirectory()) {
        String jar = folder.resolve(jars.size() + ".zip").toString();
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        List<String> arguments = new ArrayList<>(List.of("c0f", jar));
        Stream.of(Objects.requireNonNull(file.list()))
            .filter(name -> !name.equals("module-info.class"))
            .forEach(name -> arguments.addAll(List.of("-C", entry, name)));
        if (arguments.size() > 2) {
          assertEquals(0, tool.run(System.out, System.err, arguments.toArray(String[]::new)));
          jars.add(jar);
        }
      } else if (file.isFile() && !UNUSED_JAR.matcher(file.getName()).find()) {
        jars.add(entry);
      }
    }
    return String.join(File.pathSeparator, jars);
  }

  /** Runs one instance as on a laptop. It leaves the archive of classes for all later ones. */
  void runAlone() throws IOException {
    Pod alone =
        launch(
            "laptop",
            "laptop",
            "-XX:ArchiveClassesAtExit=classes.jsa",
            "-Djdk.net.hosts.file=hosts",
            "-Dmetastore.auto-cluster.enabled=false");
    Stream.of("ready", "wrote", "lock", "job").forEach(kind -> alone.await(kind, any -> true));
    end(running, Pod::terminate);
    all.clear();
    Files.delete(folder.resolve("lock"));
  }

  /** Starts instances with empty disks at once, and waits until they are ready. */
  void start(int count) throws IOException {
    start(IntStream.range(0, count).mapToObj(i -> "disk-" + (all.size() + i)).toList());
  }

  void start(List<String> disks) throws IOException {
    List<String> hosts =
        IntStream.range(all.size(), all.size() + disks.size())
            .mapToObj(n -> "127.77." + (n / 250) + "." + (1 + (n % 250)))
            .toList();
    publish(hosts);
    for (int i = 0; i < disks.size(); i++) {
      launch(
          hosts.get(i),
          disks.get(i),
          "-XX:SharedArchiveFile=classes.jsa",
          "-Djdk.net.hosts.file=hosts",
          // All these addresses belong to one machine, so the instance cannot tell its own.
          "-Dmetastore.auto-cluster.peer-url=http://" + hosts.get(i) + ":" + port);
    }
    running.forEach(pod -> pod.await("ready", any -> true));
  }

  /** Starts instances with a list of addresses. The network knows them by their disks. */
  void startIn(MemberNetwork network, Map<String, Integer> ports) throws IOException {
    String addresses = String.join(",", ports.keySet().stream().map(network::authority).toList());
    for (String disk : ports.keySet()) {
      launch(
          disk,
          disk,
          "-XX:SharedArchiveFile=classes.jsa",
          "-Djdk.net.hosts.file="
              + Files.writeString(folder.resolve(disk + ".hosts"), network.hosts(disk)),
          "-Dmetastore.auto-cluster.addresses=" + addresses,
          "-Dmetastore.auto-cluster.peer-url=http://" + network.authority(disk));
    }
    running.forEach(pod -> pod.await("ready", any -> true));
  }

  private Pod launch(String host, String disk, String... options) throws IOException {
    List<String> command = ShortJvm.command(options);
    command.addAll(
        List.of(
            "-XX:+UseSerialGC",
            "-Xms96m",
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED",
            "-Djava.io.tmpdir=" + folder,
            "-Dmetastore.embedded.directory=" + disk,
            "-cp",
            classPath,
            DeployedProgram.class.getName()));
    Pod pod = new Pod(folder, host, disk, command);
    all.add(pod);
    running.add(pod);
    return pod;
  }

  /** Sends a signal to some instances at once, and waits for their end. Returns their disks. */
  List<String> end(List<Pod> some, Consumer<Pod> signal) throws IOException {
    List<Pod> ending = List.copyOf(some);
    ending.forEach(signal);
    ending.forEach(Pod::awaitEnd);
    running.removeAll(ending);
    publish(List.of());
    return ending.stream().map(pod -> pod.disk).toList();
  }

  private void publish(List<String> starting) throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    Stream.concat(running.stream().map(pod -> pod.host), starting.stream())
        .forEach(host -> lines.add(host + " program.test"));
    Path next = Files.write(folder.resolve("hosts.next"), lines);
    Files.move(next, folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws IOException {
    end(running, Pod::kill);
  }
}
