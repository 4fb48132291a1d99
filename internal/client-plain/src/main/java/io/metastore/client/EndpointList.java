package io.metastore.client;

import io.metastore.api.ConnectOptions;
import io.metastore.api.net.HostPort;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.protocol.logging.LogLine;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Endpoints of a connection, in the order in which it prefers them. Each client has another order,
 * which spreads the clients over the members. Any thread may read; the event loop writes.
 *
 * <p>On request the list follows the cluster's members. Example: the program names a load balancer
 * and the member a. The cluster has a and b, so the order becomes b, a, balancer. When a is removed
 * and c is added, it becomes b, c, balancer.
 *
 * <p>The list follows replicas only if a given URL leads to a replica. It follows the other members
 * unless the given URLs lead only to replicas.
 */
final class EndpointList {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointList.class);

  private final ClusterConnection connection;
  private final ConnectOptions options;
  private final EndpointChannel first;
  // Endpoints that were in a list of members, and so go when they are no longer in the list.
  private final Set<EndpointChannel> advertised = new HashSet<>();
  private volatile List<EndpointChannel> order;
  // Id with which a given endpoint has answered last.
  private volatile long clusterId;
  // Kinds of members to which the given URLs have led.
  private volatile boolean givenReplica;
  private volatile boolean givenVoter;

  EndpointList(
      ClusterConnection connection, ConnectOptions options, @Nullable EndpointList former) {
    this.connection = connection;
    this.options = options;
    List<URI> urls = new ArrayList<>(options.endpoints());
    if (!connection.hasAlternatives()) {
      // A spare channel: the endpoint may be a load balancer, or a name of several members.
      urls.add(urls.getFirst());
    }
    Collections.shuffle(urls);
    List<EndpointChannel> known =
        former != null && options.followsMembers() ? inherit(former) : List.of();
    order =
        known.isEmpty()
            ? urls.stream()
                .map(url -> new EndpointChannel(url, connection.channelTo(url), true))
                .toList()
            : known;
    first = order.getFirst();
  }

  /** Returns new channels to the endpoints of another list, because the given ones may be gone. */
  private List<EndpointChannel> inherit(EndpointList former) {
    clusterId = former.clusterId;
    givenReplica = former.givenReplica;
    givenVoter = former.givenVoter;
    List<EndpointChannel> copies = new ArrayList<>();
    for (EndpointChannel old : former.order) {
      if (old.isGiven() || old.isTrusted()) {
        EndpointChannel copy =
            new EndpointChannel(old.url(), connection.channelTo(old.url()), old.isGiven());
        copy.trust(true);
        if (!copy.isGiven()) {
          advertised.add(copy);
        }
        copies.add(copy);
      }
    }
    return List.copyOf(copies);
  }

  /** Returns the endpoint that was the first one at the start. */
  EndpointChannel first() {
    return first;
  }

  List<EndpointChannel> inOrder() {
    return order;
  }

  void reverse() {
    order = order.reversed();
  }

  /** Returns the URLs that are known to lead to the cluster. */
  List<URI> urls() {
    return options.followsMembers()
        ? order.stream()
            .filter(EndpointChannel::isTrusted)
            .map(EndpointChannel::url)
            .distinct()
            .toList()
        : options.endpoints();
  }

  /**
   * Takes the cluster's id from the answer to a probe. An advertised URL, such as localhost, may
   * lead to another cluster, which must get neither writes nor the password.
   */
  void answered(EndpointChannel endpoint, MemberListResponse answer) {
    long id = answer.getHeader().getClusterId();
    if (endpoint.isGiven()) {
      clusterId = id;
      for (Member member : options.followsMembers() ? answer.getMembersList() : List.<Member>of()) {
        // The id also finds the member behind a load balancer.
        if (member.getID() == answer.getHeader().getMemberId()
            || hasOtherGivenUrl(member, endpoint)) {
          givenReplica |= member.getMetastoreReplica();
          givenVoter |= !member.getMetastoreReplica();
        }
      }
    }
    endpoint.trust(id == clusterId);
  }

  private boolean hasOtherGivenUrl(Member member, EndpointChannel endpoint) {
    return options.endpoints().stream()
        .map(HostPort::of)
        .filter(given -> !given.equals(HostPort.of(endpoint.url())))
        .anyMatch(clientUrls(List.of(member))::containsKey);
  }

  private boolean isFollowed(Member member) {
    return member.getMetastoreReplica() ? givenReplica : givenVoter || !givenReplica;
  }

  /**
   * Adds the URLs of new members, and drops those of removed members.
   *
   * @param current endpoint that has the calls; it stays until they have moved
   */
  void follow(List<Member> members, EndpointChannel current) {
    Map<HostPort, URI> urls =
        options.followsMembers()
            ? clientUrls(members.stream().filter(this::isFollowed).toList())
            : Map.of();
    if (urls.isEmpty()) {
      return;
    }
    List<EndpointChannel> next = new ArrayList<>();
    List<EndpointChannel> others = new ArrayList<>();
    for (EndpointChannel endpoint : order) {
      if (urls.remove(HostPort.of(endpoint.url())) != null) {
        advertised.add(endpoint);
        next.add(endpoint);
      } else if (endpoint.equals(current) || !advertised.remove(endpoint)) {
        others.add(endpoint);
      } else {
        // Calls that are under way there may finish.
        endpoint.channel().shutdown();
        LogLine.info(LOG).addKeyValue("url", endpoint).log("endpoint has left the cluster");
      }
    }
    for (URI url : urls.values()) {
      // A connection that is closing gets no further channel.
      var _ = connection.use(open -> insert(url, next));
    }
    next.addAll(others);
    order = List.copyOf(next);
  }

  /**
   * Takes the given URLs back, because only they can tell whether another id is that of a restored
   * cluster. Returns one of them; empty if the connection is closing.
   *
   * @param changed endpoint that had the calls, and now answers with another id
   */
  Optional<EndpointChannel> returnToGiven(EndpointChannel changed) {
    LogLine.warn(LOG)
        .addKeyValue("url", changed)
        .addKeyValue("given", options.endpoints())
        .log(
            "endpoint now leads to another cluster, as after a restore; calls return to the"
                + " given URLs. If the given URLs no longer work, connect again with the"
                + " cluster's current URLs");
    List<EndpointChannel> next = new ArrayList<>(order);
    for (URI url : options.endpoints()) {
      if (next.stream()
          .map(EndpointChannel::url)
          .map(HostPort::of)
          .noneMatch(HostPort.of(url)::equals)) {
        var _ = connection.use(open -> insert(url, next));
      }
    }
    order = List.copyOf(next);
    return next.stream().filter(EndpointChannel::isGiven).findFirst();
  }

  private void insert(URI url, List<EndpointChannel> members) {
    // A given URL returns when its member is replaced at the same address.
    boolean given =
        options.endpoints().stream().map(HostPort::of).anyMatch(HostPort.of(url)::equals);
    EndpointChannel added = new EndpointChannel(url, connection.channelTo(url), given);
    advertised.add(added);
    members.add(ThreadLocalRandom.current().nextInt(members.size() + 1), added);
    LogLine.info(LOG).addKeyValue("url", url).log("endpoint added");
  }

  /** Returns the URLs with the connection's scheme, so that TLS is never dropped. */
  private Map<HostPort, URI> clientUrls(List<Member> members) {
    String scheme = options.endpoints().getFirst().getScheme();
    Map<HostPort, URI> urls = new LinkedHashMap<>();
    members.stream()
        .flatMap(member -> member.getClientURLsList().stream())
        .flatMap(text -> parse(text).stream())
        .filter(url -> scheme.equals(url.getScheme()))
        .forEach(url -> HostPort.in(url).ifPresent(address -> urls.putIfAbsent(address, url)));
    return urls;
  }

  private static Optional<URI> parse(String text) {
    try {
      return Optional.of(new URI(text));
    } catch (URISyntaxException e) {
      // Go accepts more URLs than Java. The other members' URLs are still of use.
      return Optional.empty();
    }
  }
}
