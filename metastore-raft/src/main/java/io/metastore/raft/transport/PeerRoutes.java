package io.metastore.raft.transport;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import io.metastore.api.net.Urls;
import io.metastore.raft.options.PeerUrls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Choice of the socket address for a connection to another member.
 *
 * <p>A member may have several URLs, and a host several IP addresses. After a failure the next
 * connection takes the next of these <em>routes</em>. The URLs that a member has <em>announced</em>
 * are routes too, so a member that has moved is reached before the member list has its new URLs.
 *
 * <p>A member can connect to the others, and be elected, before DNS has its name. While a name is
 * unknown, the IP address from which its member is connected takes its place. That is as safe as an
 * answer of DNS, which is not trusted either: the greeting must have the id of the member, and the
 * certificate must be valid for the name.
 *
 * <p>Thread-safe.
 */
public final class PeerRoutes {
  /**
   * Way to a peer port.
   *
   * @param host name for which the certificate at the other end must be valid
   * @param to the wanted member
   * @param turn number of earlier failures at the member's address
   */
  record Route(SocketAddress socket, String host, PeerAddress to, int turn) {}

  /** Open connection of another member to this one. */
  private record Caller(long member, InetAddress source, IncomingConnection connection) {}

  private final Resolver resolver;
  private final RefusalLog log;
  // These two are by the address of a member.
  private final Map<String, List<URI>> urls = new ConcurrentHashMap<>();
  private final Map<String, Long> members = new ConcurrentHashMap<>();
  private final Map<Long, List<URI>> announced = new ConcurrentHashMap<>();
  private final Map<PeerAddress, Integer> turns = new ConcurrentHashMap<>();
  private final TlsChoice tls = new TlsChoice();
  // Set once, before the first connection.
  private volatile List<URI> advertised = List.of();
  private volatile @Nullable String certifiedName;
  private volatile List<String> found = List.of();
  // The newest is first.
  private final Deque<Caller> callers = new ConcurrentLinkedDeque<>();

  PeerRoutes(Resolver resolver, RefusalLog log) {
    this.resolver = resolver;
    this.log = log;
  }

  /** Records all peer URLs of one member. */
  public void addUrls(List<URI> ofMember) {
    urls.put(PeerUrls.address(ofMember), List.copyOf(ofMember));
  }

  /** Records which member has an address. */
  public void addMember(long member, String address) {
    members.put(address, member);
  }

  /** Sets the peer URLs of this member. */
  public void advertise(List<URI> own) {
    advertised = List.copyOf(own);
    tls.advertise(own);
  }

  /** Sets the name for which the certificate at an IP address must be valid. */
  public void setCertifiedName(String name) {
    certifiedName = name;
  }

  /** Records the addresses at which automatic membership has found members. */
  public void setFound(List<String> addresses) {
    found = List.copyOf(addresses);
  }

  /** Returns the addresses of {@link #setFound}. */
  public List<String> found() {
    return found;
  }

  /** Returns the choice of the ports with TLS. */
  public TlsChoice tls() {
    return tls;
  }

  /** Returns the peer URLs of this member. */
  public List<URI> advertised() {
    return advertised;
  }

  /** Records the peer URLs that a member has named as its own. */
  public void announce(long member, List<URI> ofMember) {
    announced.put(member, List.copyOf(ofMember));
  }

  /** Returns the peer URLs that a member has announced last; empty if it has announced none. */
  public List<URI> announced(long member) {
    return announced.getOrDefault(member, List.of());
  }

  /** Records that a member of this cluster has connected, until {@link #ended}. */
  void accepted(long member, SocketAddress remote, IncomingConnection connection) {
    callers.addFirst(new Caller(member, RefusalLog.host(remote), connection));
  }

  /** Forgets a connection to this member. */
  void ended(IncomingConnection connection) {
    callers.removeIf(caller -> caller.connection().equals(connection));
  }

  /**
   * Returns the route for the next connection. Blocks while it looks up names.
   *
   * @throws UnknownHostException if there is none
   */
  Route next(PeerAddress to) throws IOException {
    int turn = turns.getOrDefault(turnKey(to), 0);
    List<Route> routes = new ArrayList<>();
    for (URI url : Stream.concat(listed(to).stream(), unlisted(to).stream()).toList()) {
      if (Urls.isSocketFile(url)) {
        String host = HostPort.in(url).map(HostPort::host).orElse("localhost");
        routes.add(new Route(UnixDomainSocketAddress.of(Urls.socketFile(url)), host, to, turn));
      } else {
        routes.addAll(routes(HostPort.of(url), to, turn));
      }
    }
    if (routes.isEmpty()) {
      throw new UnknownHostException("no address for the host of " + to);
    }
    return routes.get(Math.floorMod(turn, routes.size()));
  }

  /** Returns the URLs for one kind of socket. Loopback is last: it seldom leads to the member. */
  private List<URI> listed(PeerAddress to) {
    URI first = PeerUrls.url(to.address());
    return urls.getOrDefault(to.address(), List.of(first)).stream()
        .filter(url -> Urls.isSocketFile(url) == Urls.isSocketFile(first))
        .sorted(
            Comparator.comparing(url -> HostPort.in(url).filter(HostPort::isLoopback).isPresent()))
        .toList();
  }

  /** Returns the URLs that a member has announced, without the listed ones. */
  private List<URI> unlisted(PeerAddress to) {
    List<String> listed =
        urls.getOrDefault(to.address(), listed(to)).stream().map(PeerUrls::address).toList();
    return announced(to.member()).stream()
        .filter(url -> !listed.contains(PeerUrls.address(url)))
        .toList();
  }

  /** A member that has moved has its own turns, because another one may have its address now. */
  private PeerAddress turnKey(PeerAddress to) {
    return unlisted(to).isEmpty() ? PeerAddress.anyMemberAt(to.address()) : to;
  }

  private List<Route> routes(HostPort target, PeerAddress to, int turn) {
    // For a wildcard the JDK would look up the name of this machine.
    List<InetAddress> found =
        target.isWildcard()
            ? List.of(InetAddress.getLoopbackAddress())
            : target.addresses(resolver);
    if (!found.isEmpty()) {
      return found.stream().map(ip -> route(ip, target, to, turn)).toList();
    }
    Optional<Caller> caller = caller(to);
    Optional<InetAddress> source = caller.map(Caller::source);
    log.unknownHost(target.host(), source.stream().toList());
    return caller.stream()
        .map(
            known ->
                route(source.get(), target, new PeerAddress(known.member(), to.address()), turn))
        .toList();
  }

  private Route route(InetAddress ip, HostPort target, PeerAddress to, int turn) {
    String shared = certifiedName;
    String name = shared != null && target.isIpAddress() ? shared : target.host();
    return new Route(new InetSocketAddress(ip, target.port()), name, to, turn);
  }

  private Optional<Caller> caller(PeerAddress to) {
    long member = to.member() != 0 ? to.member() : members.getOrDefault(to.address(), 0L);
    return callers.stream()
        .filter(caller -> caller.member() == member && caller.connection().isTrusted())
        .findFirst();
  }

  /** Returns true if an address needs no name, or DNS has its name. Blocks. */
  public boolean resolves(String address) {
    URI url = PeerUrls.url(address);
    return Urls.isSocketFile(url) || !HostPort.of(url).addresses(resolver).isEmpty();
  }

  /** Connects a channel by a route. */
  void connect(PeerChannel channel, Route route, Duration timeout) throws IOException {
    try {
      channel.connect(route.socket(), route.host(), timeout);
      log.symmetric(route.to());
    } catch (IOException e) {
      if (caller(route.to()).isPresent()) {
        log.unreachable(route.to(), e);
      } else {
        log.symmetric(route.to());
      }
      throw e;
    }
  }

  /** Makes the next connection take another route. Failures at the same time count once. */
  void failed(PeerAddress to, Route route) {
    turns.compute(
        turnKey(to),
        (address, turn) -> turn == null || turn == route.turn() ? route.turn() + 1 : turn);
  }
}
