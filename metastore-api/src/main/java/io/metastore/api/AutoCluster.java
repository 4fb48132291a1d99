package io.metastore.api;

import io.metastore.api.host.Arguments;
import io.metastore.api.host.CheckReturnValue;
import io.metastore.api.net.HostPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a cluster that looks after its own members. Every instance has the same ones, and
 * chooses its own name. The leader gives votes to some instances, and replaces those that stop. All
 * instances serve the whole API. Immutable.
 *
 * @see EmbeddedSetup#inCluster
 */
@CheckReturnValue
public final class AutoCluster {
  /** Longest time for which a stopping instance tries to hand over its vote. */
  public static final Duration HANDOVER_MAX = Duration.ofSeconds(20);

  /**
   * Longest further time for which the last voters wait until a slow archive has all writes. It
   * applies only with the automatic restore.
   */
  public static final Duration SAVE_MAX = Duration.ofMinutes(10);

  private final String token;
  private final List<String> addresses;
  // A method sets these only in a new copy.
  private int founders = 3;
  private int voters = 3;
  private int minVoters;
  private Duration replaceAfter = Duration.ofSeconds(15);
  private Duration startTimeout = Duration.ofMinutes(5);
  private @Nullable URI peerUrl;
  private @Nullable InetSocketAddress peerListen;
  private @Nullable String recoveryCode;
  private boolean joinOnly;
  private String zone = "";
  private String node = "";

  private AutoCluster(String token, List<String> addresses) {
    this.token = token;
    this.addresses = addresses;
  }

  /**
   * Returns the settings of a cluster with three founders and three voters.
   *
   * @param token text that all instances of the cluster have, and no others
   * @param addresses where to look for the instances, each as {@code host:port}. A name may have
   *     several IP addresses, as a headless service of Kubernetes has
   * @throws IllegalArgumentException if the token is blank, or an address is missing or malformed
   */
  public static AutoCluster of(String token, List<String> addresses) {
    require(!Arguments.present(token, "token").isBlank(), "token must not be empty");
    require(!Arguments.present(addresses, "addresses").isEmpty(), "addresses must not be empty");
    return new AutoCluster(
        token.strip(), addresses.stream().map(AutoCluster::address).distinct().toList());
  }

  private static String address(String text) {
    String problem = "addresses: \"" + text + "\" is not of the form host:port";
    try {
      URI url = new URI("http://" + text.strip());
      require(isReachable(url), problem);
      return HostPort.of(url).toString();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(problem, e);
    }
  }

  private static boolean isReachable(URI url) {
    return url.toString().matches("https?://[^/?#@]+")
        && HostPort.in(url).filter(at -> at.port() > 0 && !at.isWildcard()).isPresent();
  }

  /**
   * Returns these settings with another number of instances that must meet to found a cluster. So
   * many new instances that find no other one begin an empty cluster, so 1 is only for development.
   */
  public AutoCluster withFounders(int count) {
    require(count >= 1, "founders must be at least 1: " + count);
    return edit(copy -> copy.founders = count);
  }

  /** Returns these settings with 3 or 5 voters. Five survive the loss of two at the same time. */
  public AutoCluster withVoters(int count) {
    require(count == 3 || count == 5, "voters must be 3 or 5: " + count);
    return edit(copy -> copy.voters = count);
  }

  /**
   * Returns these settings with a number of voters below which the cluster never shrinks. By
   * default, a cluster that has three voters keeps three. When most of them stop, it takes no
   * writes until two run with their disks, or it is restored after orderly stops. With 1, the last
   * instance goes on alone instead, and a write may then be on one disk only. With 1 or 2, a
   * cluster of that size counts as healthy. The start refuses more than {@link #voters}.
   *
   * @throws IllegalArgumentException unless the count is between 1 and 5
   */
  public AutoCluster withMinVoters(int count) {
    require(count >= 1 && count <= 5, "minVoters must be between 1 and 5: " + count);
    return edit(copy -> copy.minVoters = count);
  }

  /**
   * Returns these settings with another time after which a silent instance loses its place. The
   * default is 15 seconds. The start refuses less than three election timeouts.
   */
  public AutoCluster withReplaceAfter(Duration silence) {
    return edit(copy -> copy.replaceAfter = Arguments.limited(silence, "replaceAfter"));
  }

  /**
   * Returns these settings with another time to get into the cluster. The default is 5 minutes. The
   * time begins anew whenever the copy of the store makes progress.
   */
  public AutoCluster withStartTimeout(Duration timeout) {
    return edit(copy -> copy.startTimeout = Arguments.limited(timeout, "startTimeout"));
  }

  /**
   * Returns these settings with the URL at which the others reach this instance. Without it, the
   * instance takes the first free one of the addresses that belong to its machine. If none belongs
   * to it, the instance takes the IP address from which it reaches them, and their port.
   */
  public AutoCluster withPeerUrl(URI url) {
    require(
        isReachable(Arguments.present(url, "peerUrl")),
        "peerUrl: " + url + " is not of the form http://host:port or https://host:port");
    return edit(copy -> copy.peerUrl = url);
  }

  /** Returns these settings with an address to listen on that differs from the peer URL. */
  public AutoCluster withPeerListen(InetSocketAddress address) {
    require(
        !Arguments.present(address, "peerListen").isUnresolved() && address.getPort() > 0,
        "peerListen needs a known host and a port: " + address);
    return edit(copy -> copy.peerListen = address);
  }

  /**
   * Returns these settings with the order to recover a cluster whose majority is lost for good. The
   * cluster goes on with the data of the instance that has issued the code, so the latest writes
   * may be lost. Any instance can bring the code, also a new one.
   *
   * @param code from the log of an instance. It expires when its issuer hears a leader
   */
  public AutoCluster withRecoveryCode(String code) {
    String typed = Arguments.present(code, "recoveryCode").strip().toLowerCase(Locale.ROOT);
    require(
        typed.matches("r[0-9a-f]{16}"),
        "recoveryCode: \"" + code + "\" is not the letter r with 16 hexadecimal digits");
    return edit(copy -> copy.recoveryCode = typed);
  }

  /**
   * Returns these settings with or without the rule that an instance with an empty directory never
   * founds an empty cluster, but waits until it can join one, or can restore a lost one from its
   * archive. The default is false. Set it once the cluster exists, so that new instances cannot
   * begin an empty store while the others are down.
   */
  public AutoCluster withJoinOnly(boolean only) {
    return edit(copy -> copy.joinOnly = only);
  }

  /**
   * Returns these settings with the zone in which this instance runs. The leader gives each free
   * vote to the zone, and then to the node, with the fewest voters.
   *
   * @param name any text; blank for none
   */
  public AutoCluster withZone(String name) {
    return edit(copy -> copy.zone = Arguments.present(name, "zone").strip());
  }

  /**
   * Returns these settings with the machine on which this instance runs; see {@link #withZone}.
   *
   * @param name any text, such as the name of a node of Kubernetes; blank for none
   */
  public AutoCluster withNode(String name) {
    return edit(copy -> copy.node = Arguments.present(name, "node").strip());
  }

  private AutoCluster edit(Consumer<AutoCluster> change) {
    AutoCluster copy = new AutoCluster(token, addresses);
    copy.founders = founders;
    copy.voters = voters;
    copy.minVoters = minVoters;
    copy.replaceAfter = replaceAfter;
    copy.startTimeout = startTimeout;
    copy.peerUrl = peerUrl;
    copy.peerListen = peerListen;
    copy.recoveryCode = recoveryCode;
    copy.joinOnly = joinOnly;
    copy.zone = zone;
    copy.node = node;
    change.accept(copy);
    return copy;
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }

  /** Returns the text that all instances of the cluster have. */
  public String token() {
    return token;
  }

  /** Returns where to look for the instances, each as {@code host:port}. */
  public List<String> addresses() {
    return addresses;
  }

  /** Returns the number of instances that must meet to found a cluster. */
  public int founders() {
    return founders;
  }

  /** Returns the number of voters that the leader keeps. */
  public int voters() {
    return voters;
  }

  /** Returns the number of voters below which the cluster never shrinks; 0 if none is set. */
  public int minVoters() {
    return minVoters;
  }

  /** Returns the time after which a silent instance loses its place. */
  public Duration replaceAfter() {
    return replaceAfter;
  }

  /** Returns the time that an instance has to get into the cluster. */
  public Duration startTimeout() {
    return startTimeout;
  }

  /** Returns the URL of this instance; empty if the instance chooses it. */
  public Optional<URI> peerUrl() {
    return Optional.ofNullable(peerUrl);
  }

  /** Returns the address to listen on; empty for that of the peer URL. */
  public Optional<InetSocketAddress> peerListen() {
    return Optional.ofNullable(peerListen);
  }

  /** Returns the code that orders a recovery; empty for none. */
  public Optional<String> recoveryCode() {
    return Optional.ofNullable(recoveryCode);
  }

  /** Returns true if an instance with an empty directory never founds an empty cluster. */
  public boolean joinOnly() {
    return joinOnly;
  }

  /** Returns the zone in which this instance runs; empty for none. */
  public Optional<String> zone() {
    return zone.isEmpty() ? Optional.empty() : Optional.of(zone);
  }

  /** Returns the machine on which this instance runs; empty for none. */
  public Optional<String> node() {
    return node.isEmpty() ? Optional.empty() : Optional.of(node);
  }
}
