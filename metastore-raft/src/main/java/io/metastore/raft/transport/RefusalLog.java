package io.metastore.raft.transport;

import io.metastore.protocol.logging.LogLine;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Log of connections that fail because two members do not fit together: one does not accept the
 * other's certificate, only one uses TLS, they have different transports or belong to different
 * clusters, or an address leads to the wrong member or nowhere. Without it, an operator would only
 * see that a member does not answer.
 *
 * <p>Members connect again all the time. So there is at most one line per minute for each host,
 * direction and kind of reason. Thread-safe.
 */
final class RefusalLog {
  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final int HOSTS_MAX = 1000;

  /** A member that starts or stops is connected without an open port for far less than this. */
  private static final Duration ONE_WAY_MAX = Duration.ofSeconds(5);

  /** The JDK's message for anything that is not TLS. */
  private static final Pattern NO_TLS = Pattern.compile(".*unrecognized SSL message.*");

  /** Name of the alert for the other side, which the JDK puts before a message. */
  private static final Pattern ALERT_SENT = Pattern.compile("^\\(\\w+\\) ");

  private static final Pattern ALERT = Pattern.compile(".*Received fatal alert: (\\w+)");

  private record Source(String host, boolean connecting, String reason) {}

  // When the last line about a host was written.
  private final Map<Source, Long> writtenNanos = new ConcurrentHashMap<>();
  // Since when a member that is connected to this one cannot be reached.
  private final Map<PeerAddress, Long> oneWayNanos = new ConcurrentHashMap<>();

  /**
   * Writes a line, unless there was one about the same host a moment ago.
   *
   * @param connecting true if this member has connected to the other one
   */
  void add(SocketAddress remote, boolean connecting, IOException failure) {
    reason(failure)
        .filter(
            reason ->
                isDue(new Source(host(remote).getHostAddress(), connecting, kind(failure, reason))))
        .ifPresent(
            reason ->
                LogLine.warn(LOG)
                    .addKeyValue(
                        "remote", remote instanceof InetSocketAddress ? remote : "Unix socket")
                    .addKeyValue("because", reason)
                    .log(
                        connecting
                            ? "no connection to another member"
                            : "connection to the peer port refused"));
  }

  /** Writes a line about a member that gives no peer key, unless there was one a moment ago. */
  void add(PeerAddress member, ProtocolException refusal) {
    if (isDue(new Source(member.address(), true, "no key"))) {
      LogLine.warn(LOG)
          .addKeyValue("address", member)
          .addKeyValue("because", refusal.getMessage())
          .log("another member does not admit this one");
    }
  }

  /** Returns the host at the other end of a connection; this one for a Unix socket. */
  static InetAddress host(SocketAddress remote) {
    return remote instanceof InetSocketAddress ip
        ? ip.getAddress()
        : InetAddress.getLoopbackAddress();
  }

  /**
   * Writes a line about a host name without an address, unless there was one a moment ago.
   *
   * @param instead addresses that take its place
   */
  void unknownHost(String host, List<InetAddress> instead) {
    if (isDue(new Source(host, true, "unknown, replaced by " + instead.size()))) {
      LogLine.warn(LOG)
          .addKeyValue("host", host)
          .log(
              instead.isEmpty()
                  ? "the host name of a member has no address, trying again; check DNS and the"
                      + " member's peer URL"
                  : "the host name of a member has no address, using the one that it connects from, "
                      + instead.getFirst().getHostAddress());
    }
  }

  /** Records a failure to reach a member that is connected. Writes a line if that goes on. */
  void unreachable(PeerAddress member, IOException failure) {
    long now = System.nanoTime();
    long since = oneWayNanos.computeIfAbsent(member, first -> now);
    if (now - since >= ONE_WAY_MAX.toNanos() && isDue(new Source(member.address(), true, "gone"))) {
      LogLine.warn(LOG)
          .addKeyValue("address", member)
          .addKeyValue("because", failure.getMessage())
          .log(
              "a member connects to this one, but cannot be reached at its peer URL; check the"
                  + " firewall, and that member's --initial-advertise-peer-urls");
    }
  }

  /** Records that a member is reached, or is no longer connected. */
  void symmetric(PeerAddress member) {
    oneWayNanos.remove(member);
  }

  /** Returns the part of a reason by which lines are told apart. Texts of TLS are not bounded. */
  private static String kind(IOException failure, String reason) {
    return failure instanceof ProtocolException ? reason : "";
  }

  private boolean isDue(Source source) {
    long now = System.nanoTime();
    if (writtenNanos.size() >= HOSTS_MAX) {
      writtenNanos.clear();
    }
    Long last = writtenNanos.get(source);
    if (last != null && now - last < INTERVAL.toNanos()) {
      return false;
    }
    writtenNanos.put(source, now);
    return true;
  }

  /** Returns the reason of a failure, for an operator; empty for one that says nothing. */
  static Optional<String> reason(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      case ProtocolException misfit -> Optional.of(message);
      // The other side stops, or only looked whether the port is open.
      case SSLException ended when ended.getCause() instanceof EOFException -> Optional.empty();
      case SSLException tls when NO_TLS.matcher(message).matches() ->
          Optional.of(Misfits.USES_NO_TLS);
      case SSLException tls -> {
        Matcher alert = ALERT.matcher(message);
        yield Optional.of(
            alert.matches()
                ? "the other side does not accept this member: " + alert.group(1)
                : ALERT_SENT.matcher(message).replaceFirst(""));
      }
      default -> Optional.empty();
    };
  }
}
