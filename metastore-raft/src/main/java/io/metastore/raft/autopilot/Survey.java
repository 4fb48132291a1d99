package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerResponse;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.peerkey.KeyIssuer;
import io.metastore.raft.transport.LocalPeer;
import io.metastore.raft.transport.PeerAnswers;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers of all instances that can be found: at the addresses in the settings, and at those that
 * the answers name.
 *
 * @param answers by address; an instance with two addresses is there twice
 * @param unclear addresses that neither answer nor refuse connections, each with the reason
 * @param missing addresses from the settings that give no answer, for any reason
 */
record Survey(
    Map<String, InstanceState> answers, Map<String, String> unclear, List<String> missing) {
  static final String OTHER_TOKEN = KeyIssuer.OTHER_TOKEN;

  /**
   * Asks all instances at once. Blocks.
   *
   * @param hints further addresses
   */
  static Survey take(
      AutoCluster settings, LocalPeer stranger, Collection<String> hints, InstanceState own)
      throws InterruptedException {
    List<String> listed = listed(settings);
    ClusterProbe probe = new ClusterProbe(stranger);
    InstanceToken token = new InstanceToken(settings);
    List<String> trusted = token.shownAt();
    PeerAnswers<PeerResponse> asked =
        PeerAnswers.gather(
            own.getName() + "/survey",
            Stream.of(listed, hints, trusted).<String>flatMap(Collection::stream).toList(),
            address -> ask(probe, token, address, own, trusted.contains(address)),
            answer -> answer.getInstance().getOthersList());
    Survey found = new Survey(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(listed));
    if (listed.isEmpty()) {
      settings.addresses().forEach(name -> found.unclear.put(name, "DNS has no such name"));
      found.missing.addAll(settings.addresses());
    }
    asked.answers().forEach((address, answer) -> found.add(address, answer, own));
    asked.failures().entrySet().stream()
        .filter(failed -> !isRefusal(failed.getValue()))
        .forEach(
            failed ->
                found.unclear.put(failed.getKey(), String.valueOf(failed.getValue().getMessage())));
    stranger
        .routes()
        .setFound(found.states().filter(Survey::hasData).map(InstanceState::getAddress).toList());
    return found;
  }

  /** Returns the addresses that the settings stand for now. Blocks on DNS. */
  static List<String> listed(AutoCluster settings) {
    return InstanceAddress.resolve(settings, Resolver.SYSTEM).stream()
        .map(HostPort::toString)
        .distinct()
        .toList();
  }

  private static PeerResponse ask(
      ClusterProbe probe, InstanceToken token, String address, InstanceState own, boolean trusted)
      throws IOException, InterruptedException {
    try {
      return address.equals(own.getAddress())
          ? PeerResponse.newBuilder().setInstance(own).build()
          : token.ask(
              question -> probe.send(address, question, ClusterProbe.STEP_MAX), own, trusted);
    } catch (RuntimeException e) {
      // Anything may listen at the address, such as a member with a fixed list.
      throw new IOException(e.getMessage(), e);
    }
  }

  private void add(String address, PeerResponse answer, InstanceState own) {
    if (!answer.hasInstance()) {
      unclear.put(address, answer.getRefusal());
      return;
    }
    missing.remove(address);
    InstanceState other = answer.getInstance();
    if (!other.getName().equals(own.getName()) || !other.getAddress().equals(own.getAddress())) {
      answers.put(address, other);
    }
  }

  /** Returns true if a failure shows that nothing listens at an address. */
  static boolean isRefusal(@Nullable Throwable failure) {
    return failure instanceof ConnectException
        || (failure != null
            && !(failure instanceof InterruptedIOException)
            && isRefusal(failure.getCause()));
  }

  /** Returns true if the instances that were found all have another token. */
  boolean hasOnlyOtherTokens() {
    return answers.isEmpty()
        && unclear.containsValue(OTHER_TOKEN)
        && !unclear.containsValue(InstanceToken.UNPROVEN);
  }

  static boolean hasData(InstanceState instance) {
    return instance.getMember() != 0;
  }

  Stream<InstanceState> states() {
    return answers.values().stream();
  }

  boolean any(Predicate<InstanceState> which) {
    return states().anyMatch(which);
  }

  /** Returns true if an instance is in a cluster that a recovery has made of the given one. */
  boolean supersedes(long cluster) {
    return any(other -> other.getRemoved() && other.getCluster() != cluster);
  }

  /** Returns true for members of two clusters, and for two copies of one member. */
  static boolean areRivals(InstanceState one, InstanceState other) {
    return one.getCluster() != other.getCluster()
        || (one.getMember() == other.getMember() && !one.getAddress().equals(other.getAddress()));
  }

  /** Returns an instance that has a leader in another cluster than the given one. */
  Optional<InstanceState> rivalOf(long cluster) {
    return states()
        .filter(other -> other.getHasLeader() && other.getCluster() != cluster)
        .findFirst();
  }

  /** Describes the conflict with another instance that has the given id; empty if none has. */
  Optional<String> conflictWithCopy(long member) {
    return states()
        .filter(other -> other.getMember() == member)
        .findFirst()
        .map(
            twin ->
                "instance %s also runs at %s, so one data directory is a copy of the other: stop the instance with the copy, and empty its data directory"
                    .formatted(twin.getName(), twin.getAddress()));
  }

  static String rivalry(InstanceState rival) {
    return "two clusters have the same token, and instance %s at %s is in the other one: stop the instances of the cluster that you do not want, and empty their data directories"
        .formatted(rival.getName(), rival.getAddress());
  }
}
