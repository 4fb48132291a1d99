package io.metastore.raft.autopilot;

import io.metastore.api.AutoCluster;
import io.metastore.api.net.HostPort;
import io.metastore.api.net.Resolver;
import io.metastore.core.message.InstanceState;
import io.metastore.core.message.PeerRequest;
import io.metastore.core.message.PeerResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.join.ClusterProbe;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers of all instances that can be found: at the addresses in the settings, and at those that
 * the answers name. An address that refuses connections has no instance, and is left out.
 *
 * @param answers by address; an instance with two addresses is there twice
 * @param unclear addresses that may hide a cluster, each with the reason
 */
record Survey(Map<String, InstanceState> answers, Map<String, String> unclear) {
  private static final Logger LOG = LoggerFactory.getLogger(Survey.class);

  static final String OTHER_TOKEN = "it has another cluster token";

  /**
   * Asks all instances at once. Blocks.
   *
   * @param hints further addresses
   */
  static Survey take(
      AutoCluster settings, LocalPeer stranger, Collection<String> hints, InstanceState own)
      throws InterruptedException {
    Survey found = new Survey(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    List<HostPort> listed = InstanceAddress.resolve(settings, Resolver.SYSTEM);
    if (listed.isEmpty()) {
      settings.addresses().forEach(name -> found.unclear.put(name, "DNS has no such name"));
    }
    try (TaskScope scope = TaskScope.open(own.getName() + "/survey")) {
      var poll =
          new Poll(found, scope, new ClusterProbe(stranger), own, ConcurrentHashMap.newKeySet());
      listed.forEach(address -> poll.begin(address.toString()));
      hints.forEach(poll::begin);
      scope.join();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the other instances were not asked", e.getCause());
    }
    stranger
        .routes()
        .setFound(found.states().filter(Survey::hasData).map(InstanceState::getAddress).toList());
    return found;
  }

  private record Poll(
      Survey found, TaskScope scope, ClusterProbe probe, InstanceState own, Set<String> asked) {
    void begin(String address) {
      if (!address.equals(own.getAddress()) && asked.add(address)) {
        scope.fork(address, () -> ask(address));
      }
    }

    private void ask(String address) {
      try {
        PeerResponse answer =
            probe.send(address, PeerRequest.newBuilder().setInstance(own), ClusterProbe.STEP_MAX);
        if (!answer.hasInstance()) {
          found.unclear.put(address, answer.getRefusal());
        } else if (!answer.getInstance().getName().equals(own.getName())
            || !answer.getInstance().getAddress().equals(own.getAddress())) {
          found.answers.put(address, answer.getInstance());
          answer.getInstance().getOthersList().forEach(this::begin);
        }
      } catch (IOException | RuntimeException e) {
        if (isRefusal(e)) {
          LOG.debug("no instance at {}", address, e);
        } else {
          found.unclear.put(address, String.valueOf(e.getMessage()));
        }
      }
    }
  }

  private static boolean isRefusal(@Nullable Throwable failure) {
    return failure instanceof ConnectException
        || (failure != null
            && !(failure instanceof InterruptedIOException)
            && isRefusal(failure.getCause()));
  }

  /** Returns the answer to another instance, which gets the state only with the right token. */
  static PeerResponse.Builder answer(
      AutoCluster settings, InstanceState asker, Supplier<InstanceState.Builder> state) {
    byte[] token = settings.token().getBytes(StandardCharsets.UTF_8);
    return MessageDigest.isEqual(asker.getTokenBytes().toByteArray(), token)
        ? PeerResponse.newBuilder().setInstance(state.get())
        : PeerResponse.newBuilder().setRefusal(OTHER_TOKEN);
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
