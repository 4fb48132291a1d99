package io.metastore.client;

import io.grpc.Status;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Choice of the endpoint that gets a connection's calls and watches (ADR 17). Belongs to the event
 * loop.
 *
 * <p>A search probes the endpoints in a fixed order, and the first one that serves becomes the
 * current one. The next endpoint is probed when a probe fails or is slow. Example with the order a,
 * b, c: a is frozen, so b is probed half a second later. b is a learner and refuses, so c is probed
 * at once, and gets the calls. Every later search begins with a, so the client returns there.
 */
final class EndpointFailover {
  /** Time after which a search goes on without the answer to a probe. */
  private static final Duration HEAD_START = Duration.ofMillis(500);

  /** The same with a sole endpoint, whose spare channel often reaches the same member. */
  private static final Duration HEAD_START_SOLE = Duration.ofSeconds(2);

  /** Pause after a pass in which no endpoint served. */
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Time between searches without a cause. A watch on a frozen member gives none. */
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** The same for a client without valid credentials, because a server logs each refusal. */
  private static final Duration INTERVAL_REFUSED = Duration.ofMinutes(10);

  private static final Status FOREIGN =
      Status.UNAVAILABLE.withDescription("this advertised URL leads to another cluster");

  /** Call or watch that is under way. */
  interface Traffic {
    /** Called when another endpoint has become the current one. */
    void move();

    /** Called when the connection has closed. */
    void abort();

    /** Called when a command has no endpoint left to try. A watch goes on waiting. */
    default void giveUp(MetastoreException failure) {}
  }

  private final ClusterConnection connection;
  private final LoopTimer timer;
  private final Outage outage;
  // Ordered, so that calls and watches move in the order in which they began.
  private final Set<Traffic> traffic = new LinkedHashSet<>();
  private final EndpointList endpoints;
  private EndpointChannel current;
  private boolean searching;
  // Index of the endpoint that the search probes next.
  private int next;
  // Null unless this is a command that no server has answered yet.
  private @Nullable FirstContact firstContact;

  EndpointFailover(ClusterConnection connection, EndpointList endpoints, Duration requestTimeout) {
    this.connection = connection;
    outage = new Outage(requestTimeout);
    this.endpoints = endpoints;
    timer = new LoopTimer(connection);
    current = endpoints.first();
  }

  /** Returns the endpoint for a request. The first request starts the searches. */
  EndpointChannel pick() {
    if (connection.hasAlternatives() && !current.isConnected()) {
      search();
    }
    return current;
  }

  /** Returns the reason why the last probe has failed; empty if it has not. For any thread. */
  Optional<String> obstacle() {
    return outage.reason();
  }

  /** Returns the exception behind the {@link #obstacle()}, if there is one. For any thread. */
  Optional<Throwable> obstacleCause() {
    return outage.cause();
  }

  /** Makes this the client of a command, whose failures have remedies until a server answers. */
  void beginCommand(FirstContact contact) {
    firstContact = contact;
  }

  /** Records that a server has answered. From then on, calls wait for a server that restarts. */
  void answered() {
    firstContact = null;
  }

  /** Returns the failure of a command for which each endpoint has a closed port or fails in TLS. */
  Optional<MetastoreException> unreachable() {
    return Optional.ofNullable(firstContact).flatMap(contact -> contact.failure(endpoints.urls()));
  }

  private void giveUpIfHopeless(EndpointChannel endpoint, Status status) {
    if (firstContact != null && firstContact.failed(endpoint.url(), status, endpoints.urls())) {
      unreachable()
          .ifPresent(failure -> List.copyOf(traffic).forEach(each -> each.giveUp(failure)));
    }
  }

  void add(Traffic begun) {
    traffic.add(begun);
  }

  void remove(Traffic ended) {
    traffic.remove(ended);
  }

  void abortAll() {
    timer.cancel();
    List.copyOf(traffic).forEach(Traffic::abort);
  }

  /** Starts a search if a call is slow or has failed at the current endpoint. */
  void suspect(EndpointChannel endpoint) {
    if (endpoint.equals(current)) {
      search();
    }
  }

  /** Returns to the usual interval of searches, because a login has succeeded. */
  void loggedIn() {
    if (!searching) {
      endSearch(INTERVAL);
    }
  }

  /** Starts a search, unless one is under way. */
  void search() {
    if (!searching) {
      searching = true;
      outage.begin();
      next = 0;
      if (!connection.hasAlternatives() && !current.equals(endpoints.inOrder().getFirst())) {
        // The two channels of a sole endpoint are alike, so there is none to return to.
        endpoints.reverse();
      }
      // In a task of its own, so that the caller is not moved in the middle of its work.
      timer.set(Duration.ZERO, this::probeNext);
    }
  }

  private void probeNext() {
    List<EndpointChannel> order = endpoints.inOrder();
    while (next < order.size()) {
      EndpointChannel endpoint = order.get(next++);
      if (!endpoint.isProbing()) {
        timer.set(connection.hasAlternatives() ? HEAD_START : HEAD_START_SOLE, this::probeNext);
        probe(endpoint);
        return;
      }
    }
    if (!current.answers()) {
      // Without a quorum, a member still answers serializable reads and requests for its status.
      order.stream().filter(EndpointChannel::answers).findFirst().ifPresent(this::choose);
    }
    if (!current.isTrusted()) {
      endpoints.returnToGiven(current).ifPresent(this::choose);
    }
    next = 0;
    if (traffic.isEmpty()) {
      endSearch(INTERVAL);
    } else {
      outage.warnIfLong(traffic.stream().anyMatch(RemoteWatch.class::isInstance));
      timer.set(PAUSE, this::probeNext);
    }
  }

  private void probe(EndpointChannel endpoint) {
    Session session = connection.session().orElse(null);
    String token =
        session == null
            ? Session.NO_TOKEN
            : session.promisingToken().filter(any -> endpoint.isTrusted()).orElse(null);
    endpoint.probe(
        connection.callOptions(),
        token,
        (status, answer) -> {
          if (connection.isClosed()) {
            return;
          }
          answer.ifPresent(list -> endpoints.answered(endpoint, list));
          if (StatusErrors.blamesMember(status)) {
            failed(endpoint, status);
          } else if (!endpoint.isTrusted()) {
            failed(endpoint, FOREIGN);
          } else {
            served(
                endpoint,
                token,
                status,
                answer.map(MemberListResponse::getMembersList).orElse(List.of()));
          }
        });
  }

  private void failed(EndpointChannel endpoint, Status status) {
    outage.failed(endpoint.describe(status), status.getCause());
    giveUpIfHopeless(endpoint, status);
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED
        && endpoint.isTrusted()
        && endpoint.isConnected()
        && !current.isConnected()) {
      // A member that is too slow for probes may still answer calls in time.
      choose(endpoint);
    }
    // A new connection to a sole endpoint may reach another member behind that endpoint.
    boolean useless = !connection.hasAlternatives() || !endpoint.answers();
    endpoint.reconnect(useless && !endpoint.equals(current));
    if (searching && endpoints.inOrder().indexOf(endpoint) == next - 1) {
      probeNext();
    }
  }

  private void served(
      EndpointChannel endpoint, @Nullable String token, Status status, List<Member> members) {
    // A refusal of the token shows that the member has a leader.
    boolean refused = Session.needsLogin(token == null ? Session.NO_TOKEN : token, status);
    if (refused || token == null) {
      connection.session().ifPresent(session -> session.renew(token));
    }
    if (searching && endpoints.inOrder().contains(endpoint)) {
      boolean unwelcome = connection.session().map(Session::isPasswordRefused).orElse(refused);
      endSearch(unwelcome ? INTERVAL_REFUSED : INTERVAL);
      outage.end(endpoint);
      choose(endpoint);
      endpoints.follow(members, current);
      endpoints.inOrder().stream()
          .filter(added -> !added.isTrusted() && !added.isProbing())
          .forEach(this::probe);
    }
  }

  private void endSearch(Duration pause) {
    searching = false;
    timer.cancel();
    if (connection.hasAlternatives()) {
      timer.set(pause, this::search);
    }
  }

  private void choose(EndpointChannel endpoint) {
    if (!endpoint.equals(current)) {
      System.getLogger(EndpointFailover.class.getName())
          .log(System.Logger.Level.DEBUG, "calls move from {0} to {1}", current, endpoint);
      current = endpoint;
      List.copyOf(traffic).forEach(Traffic::move);
    }
  }
}
