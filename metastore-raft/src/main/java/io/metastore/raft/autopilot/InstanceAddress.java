package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerUrls;
import io.metastore.raft.options.PortCheck;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Choice of an instance's name and peer URL, and lookup of the cluster's addresses. Stateless. */
public final class InstanceAddress {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceAddress.class);

  /** The leader sends the log to each instance. */
  private static final int LEARNERS_MAX = 200;

  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);

  private InstanceAddress() {}

  /**
   * Returns options with the name, the addresses and the cluster of an instance. Blocks on DNS.
   *
   * @param closing gets the step that frees the address
   */
  public static NodeOptions choose(
      NodeOptions base, AutoCluster settings, BiConsumer<String, AutoCloseable> closing)
      throws StartException, InterruptedException {
    Duration least = base.tuning().electionTimeout().multipliedBy(3);
    if (settings.replaceAfter().compareTo(least) < 0) {
      throw new StartException(
          "replace-after: must be at least three election timeouts, %d ms"
              .formatted(least.toMillis()));
    }
    if (settings.minVoters() > settings.voters()) {
      throw new StartException(
          "min-voters: must not be more than the %d voters".formatted(settings.voters()));
    }
    MemberOptions given = base.member();
    // Restores with the same settings give all directories the same name.
    Optional<DataDirectory.Identity> stored =
        Entrance.unusedRestore(given.dataDirectory()).isPresent()
            ? Optional.empty()
            : DataDirectory.owner(given.dataDirectory());
    String scheme = given.peerTls().isPresent() ? "https" : "http";
    URI url =
        settings.peerUrl().isPresent()
            ? settings.peerUrl().get()
            : own(settings, closing).url(scheme);
    if (!url.getScheme().equals(scheme)) {
      throw new StartException(
          "the peer URL %s must begin with %s:// to fit the settings of TLS"
              .formatted(url, scheme));
    }
    HostPort at = HostPort.of(url);
    String name = stored.map(DataDirectory.Identity::name).orElseGet(() -> newName(at));
    var member =
        new MemberOptions(
            name,
            given.dataDirectory(),
            sockets(settings.peerListen().orElseGet(() -> socket(at)), settings, Resolver.SYSTEM),
            List.of(url),
            given.advertiseClientUrls(),
            given.security(),
            given.log());
    var cluster =
        new ClusterOptions(
            Map.of(name, List.of(url)),
            settings.token(),
            ClusterEntry.JOIN_AS_LEARNER,
            ClusterOptions.Recovery.NONE,
            base.cluster().preVote(),
            /* strictReconfiguration= */ true,
            LEARNERS_MAX);
    return new NodeOptions(
        member,
        base.engine(),
        cluster,
        base.tuning(),
        base.maintenance(),
        base.serverVersion(),
        base.metrics());
  }

  /**
   * Returns the addresses to listen on. Debian maps a machine's own name to 127.0.1.1, while other
   * machines know that name by an address in the network. So an instance with such a name also
   * listens on the addresses from which it reaches the other listed machines.
   */
  static List<SocketAddress> sockets(
      InetSocketAddress listen, AutoCluster settings, Resolver resolver) {
    if (listen.isUnresolved() || !listen.getAddress().isLoopbackAddress()) {
      return List.of(listen);
    }
    Set<SocketAddress> sockets = new LinkedHashSet<>(List.of(listen));
    String host = listen.getHostString();
    for (String text : isMachineName(host) ? settings.addresses() : List.<String>of()) {
      HostPort other = HostPort.of(PeerUrls.url(text));
      for (InetAddress ip : other.addresses(resolver)) {
        if (!ip.isLoopbackAddress()) {
          try {
            InetAddress source = source(new InetSocketAddress(ip, other.port()));
            var outer = new InetSocketAddress(source, listen.getPort());
            PortCheck.requireFree(outer);
            sockets.add(outer);
          } catch (IOException e) {
            LOG.debug("no free address leads to {}", ip, e);
          }
        }
      }
    }
    if (sockets.size() > 1) {
      LogLine.info(LOG)
          .addKeyValue("addresses", sockets)
          .log(
              "the host name is a loopback address here, so this instance also listens in the network");
    } else if (isMachineName(host)
        || sharedName(settings).filter(InstanceAddress::isMachineName).isPresent()) {
      LogLine.warn(LOG)
          .addKeyValue("address", listen)
          .log(
              "this instance listens only on a loopback address, which other machines cannot reach:"
                  + " give its host name the machine's IP address in /etc/hosts, or set the peer URL"
                  + " and the address to listen on");
    }
    return List.copyOf(sockets);
  }

  private static boolean isMachineName(String host) {
    return !new HostPort(host, 0).isIpAddress()
        && !host.matches("(?i)(.*[.-])?localhost[46]?(\\..*)?");
  }

  /** Returns the address from which this machine reaches another one. Sends nothing. */
  private static InetAddress source(InetSocketAddress target) throws IOException {
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(target);
      return route.getLocalAddress();
    }
  }

  private static String newName(HostPort at) {
    String host = Objects.requireNonNullElse(System.getenv("HOSTNAME"), at.host());
    return host + "-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
  }

  private static HostPort own(AutoCluster settings, BiConsumer<String, AutoCloseable> closing)
      throws StartException, InterruptedException {
    List<HostPort> all = awaitNames(settings);
    try {
      List<HostPort> local = new ArrayList<>();
      for (HostPort address : all) {
        InetAddress ip = InetAddress.getByName(address.host());
        if (ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null) {
          local.add(address);
        }
      }
      if (local.isEmpty()) {
        return new HostPort(source(socket(all.getFirst())).getHostAddress(), all.getFirst().port());
      }
      return reserve(local, closing);
    } catch (IOException e) {
      throw new StartException(
          "this machine has no route to " + all + " (" + e.getMessage() + "): set the peer URL", e);
    }
  }

  /** A service has no address until its first instance runs. */
  private static List<HostPort> awaitNames(AutoCluster settings)
      throws StartException, InterruptedException {
    String problem = "DNS has no address for " + settings.addresses();
    long began = System.nanoTime();
    List<HostPort> all = resolve(settings, Resolver.SYSTEM);
    if (all.isEmpty()) {
      LogLine.warn(LOG).addKeyValue("because", problem).log("this instance waits");
    }
    while (all.isEmpty()) {
      if (System.nanoTime() - began > settings.startTimeout().toNanos()) {
        throw StartException.unavailable(problem);
      }
      TaskScope.pause(LOOKUP_INTERVAL.toNanos());
      all = resolve(settings, Resolver.SYSTEM);
    }
    return all;
  }

  /**
   * Takes the first free address. Its TCP port is closed at times during a start, so the UDP port
   * of the same number keeps other instances on this machine away.
   */
  private static HostPort reserve(List<HostPort> local, BiConsumer<String, AutoCloseable> closing)
      throws StartException {
    for (HostPort address : local) {
      try {
        DatagramSocket mark = new DatagramSocket(socket(address));
        try {
          PortCheck.requireFree(socket(address));
        } catch (IOException e) {
          mark.close();
          throw e;
        }
        closing.accept("peer address", mark);
        return address;
      } catch (IOException e) {
        LOG.debug("{} is taken", address, e);
      }
    }
    throw StartException.unavailable(
        "this machine's addresses " + local + " are in use: list one more, or set the peer URL");
  }

  private static InetSocketAddress socket(HostPort address) {
    return new InetSocketAddress(address.host(), address.port());
  }

  /**
   * Returns the addresses to ask. The name of one machine stays, and an unknown one is left out.
   */
  static List<HostPort> resolve(AutoCluster settings, Resolver resolver) {
    List<HostPort> all = new ArrayList<>();
    for (String text : settings.addresses()) {
      HostPort listed = HostPort.of(PeerUrls.url(text));
      List<InetAddress> found = new ArrayList<>(listed.addresses(resolver));
      // A hosts file may add a loopback address to the real address of the machine's own name.
      if (found.stream().anyMatch(ip -> !ip.isLoopbackAddress() && !ip.isLinkLocalAddress())) {
        found.removeIf(InetAddress::isLoopbackAddress);
      }
      // With IPv4 and IPv6, each instance is there twice.
      List<InetAddress> ips =
          found.stream()
              .filter(ip -> ip.getClass() == found.getFirst().getClass())
              .distinct()
              .toList();
      if (ips.size() == 1 && sharedName(settings).isEmpty()) {
        all.add(listed);
      } else {
        ips.forEach(ip -> all.add(new HostPort(ip.getHostAddress(), listed.port())));
      }
    }
    return all;
  }

  /** Returns the name that stands for all instances, if the settings have nothing else. */
  static Optional<String> sharedName(AutoCluster settings) {
    HostPort first = HostPort.of(PeerUrls.url(settings.addresses().getFirst()));
    return Optional.of(first.host())
        .filter(name -> !first.isIpAddress() && settings.addresses().size() == 1);
  }
}
