package io.metastore.support;

import io.metastore.testkit.network.Direction;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;

/**
 * Links between the members of a cluster. Each member listens on 127.0.0.1 at a port of its own,
 * and all members know it by its host name and that port. Thread-safe; closing twice is harmless.
 *
 * <p>There is one {@link Link} for each ordered pair of members. All members are configured with
 * the same host names. Each member gets a hosts file of its own ({@code -Djdk.net.hosts.file}), in
 * which the names of the others point to its own links. So each link carries the connections of one
 * known member, without privileges and without code in the members. Example with the members a and
 * b, where a listens on port 7001 and b on port 7002:
 *
 * <pre>
 * hosts file of a: b.member.test is 127.88.1.2   link 127.88.1.2:7002 -&gt; 127.0.0.1:7002
 * hosts file of b: a.member.test is 127.88.2.1   link 127.88.2.1:7001 -&gt; 127.0.0.1:7001
 * </pre>
 *
 * <p>This needs a system where all of 127.0.0.0/8 is local, such as Linux.
 */
public final class MemberNetwork implements AutoCloseable {
  private static final InetAddress LOCAL = address(127, 0, 0, 1);
  private static final String DOMAIN = ".member.test";

  /** Second part of the links' addresses until a member moves. */
  private static final int NETWORK = 88;

  /** Ordered pair of members: the one that connects, and the one that accepts. */
  private record Pair(String from, String to) {}

  // In the order of the members; never changed after construction.
  private final Map<String, Integer> ports;
  private final Map<Pair, Link> links = new ConcurrentHashMap<>();
  // Links to the hosts that members have left. Nothing passes.
  private final Queue<Link> left = new ConcurrentLinkedQueue<>();
  private final AtomicInteger moves = new AtomicInteger();

  private MemberNetwork(Map<String, Integer> ports) {
    this.ports = new LinkedHashMap<>(ports);
  }

  /**
   * Opens all links, without faults.
   *
   * @param ports the members' names, with the port of each on 127.0.0.1
   * @throws IOException when a link's address cannot be listened on
   */
  public static MemberNetwork open(Map<String, Integer> ports) throws IOException {
    MemberNetwork network = new MemberNetwork(ports);
    try {
      for (String member : ports.keySet()) {
        network.connect(member, NETWORK);
      }
    } catch (IOException | RuntimeException e) {
      network.close();
      throw e;
    }
    return network;
  }

  /** Opens the links to a member, at addresses of their own. */
  private void connect(String to, int network) throws IOException {
    List<String> members = new ArrayList<>(ports.keySet());
    int port = Objects.requireNonNull(ports.get(to), to);
    for (String from : members) {
      if (!from.equals(to)) {
        InetAddress address =
            address(127, network, 1 + members.indexOf(from), 1 + members.indexOf(to));
        links.put(
            new Pair(from, to),
            Link.open(new InetSocketAddress(address, port), new InetSocketAddress(LOCAL, port)));
      }
    }
  }

  /**
   * Gives a member another host, with the same name. Nothing answers at its old addresses any more.
   * The others find it when they have new hosts files.
   */
  public void move(String member) throws IOException {
    links.forEach(
        (pair, link) -> {
          if (pair.to().equals(member)) {
            link.setFault(new LinkFault.Silence());
            left.add(link);
          }
        });
    connect(member, NETWORK + moves.incrementAndGet());
  }

  /** Returns the address by which a member reaches another: its link's, or 127.0.0.1 for itself. */
  private InetAddress address(String from, String to) {
    return from.equals(to) ? LOCAL : link(from, to).address().getAddress();
  }

  private static InetAddress address(int... parts) {
    byte[] bytes = new byte[parts.length];
    for (int i = 0; i < parts.length; i++) {
      bytes[i] = (byte) parts[i];
    }
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("four bytes are always an address", e);
    }
  }

  /** Returns the host name and port by which all members know a member. */
  public String authority(String member) {
    return member + DOMAIN + ":" + Objects.requireNonNull(ports.get(member), member);
  }

  /** Returns the hosts file of a member, which maps the others' names to its own links. */
  public String hosts(String member) {
    StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
    for (String other : ports.keySet()) {
      lines
          .append(address(member, other).getHostAddress())
          .append(' ')
          .append(other)
          .append(DOMAIN)
          .append('\n');
    }
    return lines.toString();
  }

  /** Returns the link from one member to another. */
  public Link link(String from, String to) {
    return Objects.requireNonNull(links.get(new Pair(from, to)), () -> from + " to " + to);
  }

  /** Loses all that one member sends to another, also its answers to the other one. */
  public void lose(String from, String to) {
    link(from, to).setFault(new LinkFault.OneWay(Direction.THERE));
    link(to, from).setFault(new LinkFault.OneWay(Direction.BACK));
  }

  /** Sets the fault of all links between two groups of members, in both directions. */
  public void setFaultBetween(Collection<String> some, Collection<String> others, LinkFault fault) {
    set((from, to) -> some.contains(from) && others.contains(to), fault);
    set((from, to) -> others.contains(from) && some.contains(to), fault);
  }

  /** Sets the fault of all links to and from a member. */
  public void setFaultAround(String member, LinkFault fault) {
    set((from, to) -> from.equals(member) || to.equals(member), fault);
  }

  /** Sets the fault of all links. */
  public void setFaultEverywhere(LinkFault fault) {
    set((from, to) -> true, fault);
  }

  /** Ends all faults. */
  public void heal() {
    setFaultEverywhere(new LinkFault.None());
  }

  private void set(BiPredicate<String, String> which, LinkFault fault) {
    links.forEach(
        (pair, link) -> {
          if (which.test(pair.from(), pair.to())) {
            link.setFault(fault);
          }
        });
  }

  @Override
  public void close() {
    links.values().forEach(Link::close);
    left.forEach(Link::close);
  }
}
