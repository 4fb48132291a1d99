package io.metastore.app.config;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import io.metastore.api.net.Urls;
import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Questions about host names and the addresses of this machine. Thread-safe; methods may block.
 *
 * @param patience time for which a name that is needed may stay unknown
 */
record Hosts(Resolver resolver, Duration patience) {
  /** The hosts of the system, with etcd's patience. */
  static final Hosts SYSTEM = new Hosts(Resolver.SYSTEM, Duration.ofSeconds(30));

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Path ROUTES = Path.of("/proc/net/route");

  /**
   * Outcome of a comparison.
   *
   * @param unknown names that had no address, if the URLs do not match
   */
  record Comparison(boolean matches, SortedSet<String> unknown) {}

  /** Returns the same hosts without a wait for names. */
  Hosts impatient() {
    return new Hosts(resolver, Duration.ZERO);
  }

  /** Repeats a comparison while it fails and a name in it is unknown, as that of a new pod is. */
  Comparison compare(Predicate<Hosts> matches) {
    long begun = System.nanoTime();
    while (true) {
      SortedSet<String> unknown = new TreeSet<>();
      Resolver noting =
          host -> {
            List<InetAddress> found = resolver.addresses(host);
            if (found.isEmpty()) {
              unknown.add(host);
            }
            return found;
          };
      boolean matched = matches.test(new Hosts(noting, patience));
      if (matched
          || unknown.isEmpty()
          || System.nanoTime() - begun >= patience.toNanos()
          || !pause()) {
        return new Comparison(matched, unknown);
      }
    }
  }

  private static boolean pause() {
    try {
      TaskScope.pause(PAUSE.toNanos());
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns true if a URL is the same as one of this member, or part of its wildcard address. */
  boolean includes(URI own, URI url) {
    if (Urls.areSame(own, url, resolver)) {
      return true;
    }
    return Urls.isWildcard(own)
        && own.getScheme().equals(url.getScheme())
        && HostPort.of(own).port() == HostPort.of(url).port()
        && HostPort.of(url).addresses(resolver).stream().anyMatch(Hosts::isLocal);
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false; // the interfaces cannot be listed, so the operator must name the address
    }
  }

  /**
   * Returns the address of this machine that others most likely reach: as in etcd, that of the
   * interface with the default route. Without one it is the loopback address.
   */
  static InetAddress ofThisMachine() {
    try {
      Optional<String> name = defaultInterface(Files.readAllLines(ROUTES));
      NetworkInterface found = name.isEmpty() ? null : NetworkInterface.getByName(name.get());
      return Optional.ofNullable(found).stream()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(Inet4Address.class::isInstance)
          .findFirst()
          .orElseGet(InetAddress::getLoopbackAddress);
    } catch (IOException e) {
      return InetAddress.getLoopbackAddress(); // only Linux has the file
    }
  }

  /** Returns the interface of the first default route in the lines of Linux's table. */
  static Optional<String> defaultInterface(List<String> routes) {
    // Interface, destination, gateway, flags, references, uses, metric, mask and more.
    return routes.stream()
        .map(line -> line.split("\\s+", -1))
        .filter(fields -> fields.length > 7 && (fields[1] + fields[7]).matches("0+"))
        .map(fields -> fields[0])
        .findFirst();
  }
}
