package io.metastore.app.cluster;

import io.metastore.app.ServerProcess;
import io.metastore.app.ServerProcesses;
import io.metastore.support.MemberNetwork;
import io.metastore.testkit.network.Link;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * {@link ServerProcesses} for faults: the members are connected through a {@link MemberNetwork},
 * one has a small disk, and each has clients. Not thread-safe, except {@link #client} and {@link
 * #starts}.
 */
final class ProcessCluster implements AutoCloseable {
  static final long DEADLINE_SECONDS = ServerProcess.DEADLINE_SECONDS;

  /** Original members. */
  private static final List<String> FOUNDERS = ServerProcesses.THREE;

  /** Members that can join. */
  static final List<String> SPARES = List.of("n4", "n5");

  /** Replica that can join, and then stays. */
  static final String REPLICA = "r1";

  /** Member whose data are on a disk of their own if that is possible. */
  static final String SMALL_DISK = "n3";

  /** Enough for several log segments, and for a store with the ballast of a {@link DiskFault}. */
  private static final int SMALL_DISK_MB = 192;

  private static final long LOOK_MILLIS = 20;

  private final Path folder;
  private final List<String> flags;
  private final MemberNetwork network;
  private final boolean etcd;
  private final Optional<PeerCertificates> certificates;
  private final Optional<SmallDisk> disk;
  private final ServerProcesses processes;
  private final Map<String, MemberClient> clients = new LinkedHashMap<>();
  private final Map<String, Link> clientLinks = new LinkedHashMap<>();
  private final Map<String, MemberClient> linkedClients = new LinkedHashMap<>();
  private final MemberStarts starts = new MemberStarts();

  private ProcessCluster(
      Path folder,
      List<String> flags,
      MemberNetwork network,
      Optional<SmallDisk> disk,
      Optional<PeerCertificates> certificates,
      boolean etcd) {
    this.certificates = certificates;
    this.disk = disk;
    this.etcd = etcd;
    this.folder = folder;
    this.flags = flags;
    this.network = network;
    // Each JVM has host names of its own for the links.
    String scheme = certificates.isPresent() ? "https://" : "http://";
    processes = ServerProcesses.plan(folder, FOUNDERS, name -> scheme + network.authority(name));
  }

  /** Starts members n1 to n3 and waits until each serves. */
  static ProcessCluster start(Path folder, String... flags) throws Exception {
    return start(prepare(folder, Optional.empty(), false, flags));
  }

  /** Starts members n1 to n3, which use TLS between each other, and waits until each serves. */
  static ProcessCluster start(Path folder, PeerCertificates certificates, String... flags)
      throws Exception {
    return start(prepare(folder, Optional.of(certificates), false, flags));
  }

  /** Starts a cluster of etcd servers, each in a mount namespace with its own hosts file. */
  static ProcessCluster startEtcd(Path folder) throws Exception {
    return start(prepare(folder, Optional.empty(), true));
  }

  private static ProcessCluster start(ProcessCluster cluster) throws Exception {
    try {
      for (String name : cluster.names()) {
        cluster.launch(name);
      }
      cluster.awaitServing();
      return cluster;
    } catch (Exception | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Creates the members' addresses and folders, without processes. */
  private static ProcessCluster prepare(
      Path folder, Optional<PeerCertificates> certificates, boolean etcd, String... flags)
      throws IOException {
    Map<String, Integer> peerPorts = new LinkedHashMap<>();
    for (String name :
        Stream.of(FOUNDERS, SPARES, List.of(REPLICA)).flatMap(List::stream).toList()) {
      Path own = Files.createDirectories(folder.resolve(name));
      peerPorts.put(name, Integer.valueOf(ServerProcess.peerPort(own)));
    }
    ProcessCluster cluster =
        new ProcessCluster(
            folder,
            List.of(flags),
            MemberNetwork.open(peerPorts),
            etcd
                ? Optional.empty()
                : SmallDisk.mount(folder.resolve(SMALL_DISK).resolve("data"), SMALL_DISK_MB),
            certificates,
            etcd);
    for (String name : peerPorts.keySet()) {
      int port = cluster.processes.clientPort(name);
      cluster.clients.put(name, MemberClient.of(port));
      Link link = Link.open(local(0), local(port));
      cluster.clientLinks.put(name, link);
      cluster.linkedClients.put(name, MemberClient.of(link.address().getPort()));
    }
    cluster.writeHosts();
    return cluster;
  }

  private void writeHosts() throws IOException {
    for (String name : clients.keySet()) {
      // At once, because members read it at any time.
      Path next = folder(name).resolve("hosts.next");
      Files.writeString(next, network.hosts(name));
      Files.move(next, folder(name).resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Gives a member that does not run another host with the same name. */
  void moveHost(String name) throws IOException {
    network.move(name);
    writeHosts();
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Returns the original members, which exist again after each fault. */
  List<String> names() {
    return FOUNDERS;
  }

  boolean hasReplica() {
    return processes.started().contains(REPLICA);
  }

  /** Returns the members that have clients: the original ones, and the replica if it has joined. */
  List<String> withClients() {
    return hasReplica() ? Stream.concat(FOUNDERS.stream(), Stream.of(REPLICA)).toList() : FOUNDERS;
  }

  /** Returns the members with clients whose processes run. */
  List<String> running() {
    return withClients().stream().filter(name -> process(name).isAlive()).toList();
  }

  private Path folder(String name) {
    return folder.resolve(name);
  }

  /** Returns the folder of a member's data as this process sees it. */
  Path data(String name) {
    return disk.isPresent() && name.equals(SMALL_DISK)
        ? disk.get().directory()
        : processes.data(name);
  }

  /** Returns the disk of {@link #SMALL_DISK}; empty if this machine cannot mount one. */
  Optional<SmallDisk> disk() {
    return disk;
  }

  MemberNetwork network() {
    return network;
  }

  /** Returns the client of a member, which may be down. */
  MemberClient client(String name) {
    return Objects.requireNonNull(clients.get(name), name);
  }

  /** Returns the URL of a member for clients, without a link. */
  String clientUrl(String name) {
    return "http://127.0.0.1:" + processes.clientPort(name);
  }

  /** Returns a client whose link can have faults. */
  MemberClient linkedClient(String name) {
    return Objects.requireNonNull(linkedClients.get(name), name);
  }

  /** Returns the link of {@link #linkedClient}. */
  Link clientLink(String name) {
    return Objects.requireNonNull(clientLinks.get(name), name);
  }

  /** Returns the URL of a member for the other members. */
  String peerUrl(String name) {
    return processes.peerUrl(name);
  }

  ServerProcess process(String name) {
    return processes.process(name);
  }

  /** Starts a member with its existing data, without waiting for it. */
  void launch(String name) throws IOException {
    launch(name, FOUNDERS, Map.of());
  }

  /** Starts a member with environment variables, without waiting for it. */
  void launch(String name, Map<String, String> environment) throws IOException {
    launch(name, FOUNDERS, environment);
  }

  /** Starts a member that was added, without data and without waiting for it. */
  void join(String name, Collection<String> members) throws IOException {
    launch(name, members, Map.of(), "--initial-cluster-state=existing");
  }

  private void launch(
      String name, Collection<String> members, Map<String, String> environment, String... more)
      throws IOException {
    Path own = folder(name);
    processes.list(members);
    List<String> arguments = new ArrayList<>();
    arguments.add("--initial-advertise-peer-urls=" + peerUrl(name));
    arguments.addAll(flags);
    if (certificates.isPresent()) {
      arguments.add("--listen-peer-urls=https://127.0.0.1:" + ServerProcess.peerPort(own));
      arguments.addAll(certificates.get().flags());
    }
    arguments.addAll(List.of(more));
    if (name.equals(REPLICA)) {
      arguments.add("--replica");
    }
    if (etcd) {
      processes.launch(name, ServerProcess::launchEtcd, arguments.toArray(String[]::new));
      return;
    }
    Map<String, String> variables = new HashMap<>(environment);
    variables.put(
        "METASTORE_JAVA_OPTS",
        ServerProcess.JAVA_OPTIONS + " -Djdk.net.hosts.file=" + own.resolve("hosts"));
    List<String> wrapper =
        disk.isPresent() && name.equals(SMALL_DISK) ? disk.get().wrapper() : List.of();
    processes.launch(
        name,
        (place, port, all) -> ServerProcess.launch(wrapper, place, port, variables, all),
        arguments.toArray(String[]::new));
    starts.add(process(name));
  }

  /** Returns the members that are starting, to which clients give way. */
  MemberStarts starts() {
    return starts;
  }

  /** Sends SIGKILL and waits until the process has ended. */
  void kill(String name) throws InterruptedException {
    process(name).kill();
  }

  /** Sends a signal by its name. */
  void signal(String name, String signal) throws Exception {
    process(name).signal(signal);
  }

  /** Stops a member with SIGTERM. It must end with exit code 0. */
  void stop(String name) throws InterruptedException {
    processes.stop(name);
  }

  /** Waits until every member answers linearizable reads. */
  void awaitServing() throws Exception {
    for (String name : names()) {
      await(
          name + " serves",
          () -> {
            if (!process(name).isAlive()) {
              throw new AssertionError(name + " has ended\n" + logs());
            }
            return client(name).serves();
          });
    }
  }

  /** Waits until a majority of the running members agrees on a leader. Returns its name. */
  String leader() throws Exception {
    // Keep the result, because the leader may change before a second request.
    AtomicReference<Optional<String>> found = new AtomicReference<>(Optional.empty());
    await(
        "there is a leader",
        () -> {
          found.set(agreedLeader());
          return found.get().isPresent();
        });
    return found.get().orElseThrow();
  }

  private Optional<String> agreedLeader() {
    Map<String, MemberClient.Leadership> known = new LinkedHashMap<>();
    // A member that has joined may win an election too.
    Stream<String> joined = SPARES.stream().filter(processes.running()::contains);
    for (String name : Stream.concat(FOUNDERS.stream(), joined).toList()) {
      client(name).leadership().ifPresent(leadership -> known.put(name, leadership));
    }
    return known.entrySet().stream()
        .filter(
            member ->
                known.values().stream().filter(l -> l.leader() == member.getValue().self()).count()
                    > names().size() / 2)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Makes a member the leader. */
  void moveLeader(String name) throws Exception {
    await(
        name + " leads",
        () -> {
          String leader = leader();
          Optional<MemberClient.Leadership> target = client(name).leadership();
          if (!leader.equals(name) && target.isPresent()) {
            client(leader).moveLeader(target.get().self());
          }
          return leader().equals(name);
        });
  }

  interface Condition {
    boolean holds() throws Exception;
  }

  /** Waits for a condition. A failure contains the members' logs. */
  void await(String what, Condition condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (!condition.holds()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError("not within " + DEADLINE_SECONDS + " s: " + what + "\n" + logs());
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
      starts.giveWay();
    }
  }

  /** Returns the last log lines and the status of each member. */
  String logs() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String name : processes.started()) {
      List<String> lines =
          process(name).errors().lines().filter(line -> !line.contains("slow request")).toList();
      text.append(name);
      text.append(":\n");
      lines
          .subList(Math.max(0, lines.size() - 40), lines.size())
          .forEach(line -> text.append("  ").append(line).append('\n'));
      if (process(name).isAlive()) {
        text.append("  now: ").append(client(name).status()).append('\n');
      } else {
        // The JVM prints the reason of its end to standard output.
        String last = process(name).output().lines().reduce("", (before, line) -> line);
        text.append("  ended, its last output is: ").append(last).append('\n');
      }
    }
    return text.toString();
  }

  @Override
  public void close() {
    clients.values().forEach(MemberClient::close);
    linkedClients.values().forEach(MemberClient::close);
    clientLinks.values().forEach(Link::close);
    processes.close();
    disk.ifPresent(SmallDisk::close);
    network.close();
  }
}
