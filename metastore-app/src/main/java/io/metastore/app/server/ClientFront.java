package io.metastore.app.server;

import io.grpc.ServerServiceDefinition;
import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.auth.InitialRoot;
import io.metastore.app.auth.LoginLimits;
import io.metastore.app.auth.Logins;
import io.metastore.app.auth.Passwords;
import io.metastore.app.auth.SignedTokens;
import io.metastore.app.config.AuthOptions;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.config.HttpOptions;
import io.metastore.app.console.ConsoleFiles;
import io.metastore.app.gateway.JsonGateway;
import io.metastore.app.grpc.EtcdServices;
import io.metastore.app.grpc.ServiceLimits;
import io.metastore.app.http.AccessRules;
import io.metastore.app.http.Endpoint;
import io.metastore.app.http.HealthEndpoints;
import io.metastore.app.http.HttpConnections;
import io.metastore.app.http.InfoEndpoints;
import io.metastore.app.http.Router;
import io.metastore.app.metrics.CallMetrics;
import io.metastore.app.metrics.CallTimes;
import io.metastore.app.metrics.LoginMetrics;
import io.metastore.app.metrics.ProcessGauges;
import io.metastore.app.metrics.ReportFigures;
import io.metastore.app.port.ClientPort;
import io.metastore.app.port.HttpPort;
import io.metastore.app.port.PortAddresses;
import io.metastore.app.port.PortSecurity;
import io.metastore.app.rest.RestApi;
import io.metastore.app.rest.Workers;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Tokens;
import io.metastore.core.task.ScopeTimer;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Node;
import io.metastore.raft.embedded.FrontEndProvider;
import io.metastore.raft.options.DescriptorShares;
import io.metastore.raft.options.StartException;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Front end of a node: its client port, and its port for health and metrics if there is one. The
 * caller owns the node. Thread-safe. To be closed once.
 */
final class ClientFront implements FrontEndProvider.FrontEnd {
  /** Usual time for running calls when the server stops. The node needs the rest of the 5 s. */
  static final Duration DRAIN = Duration.ofMillis(1500);

  /** Time for running scrapes when the server stops. */
  private static final Duration METRICS_DRAIN = Duration.ofMillis(200);

  private static final Duration HEALTH_INTERVAL = Duration.ofMillis(250);

  /** Bytes in Base64 take a third more, and names take room. */
  private static final int JSON_BYTES_PER_BYTE = 2;

  /**
   * Limits of calls and connections.
   *
   * @param electionTimeout election timeout of the node
   * @param requestTimeout longest time for the response to a request
   * @param drain longest wait for running calls when the server stops
   * @param requestBytesMax largest request
   * @param connections limits of each connection
   * @param http rules for requests over HTTP
   */
  record Limits(
      Duration electionTimeout,
      Duration requestTimeout,
      Duration drain,
      int requestBytesMax,
      ConnectionLimits connections,
      HttpOptions http) {}

  /**
   * Addresses of a front end.
   *
   * @param clients addresses for gRPC, and for HTTP if there are none for it alone
   * @param http addresses for HTTP only; may be none
   * @param scrapers further addresses for health and metrics; may be none
   */
  record Addresses(PortAddresses clients, PortAddresses http, PortAddresses scrapers) {
    /** Returns the same addresses with TLS for the secure ones. */
    Addresses with(PortSecurity security) {
      return new Addresses(clients.with(security), http.with(security), scrapers.with(security));
    }
  }

  /**
   * Receivers of the measurements of a front end.
   *
   * @param member has the registry for metrics, and the accounts of callers
   * @param process counts health checks
   * @param callTimes true to measure the time that calls take
   * @param audit log of what the clients do
   */
  record Monitoring(
      MemberMonitor member, ProcessGauges process, boolean callTimes, AuditLog audit) {

    PrometheusRegistry registry() {
      return member.registry();
    }
  }

  /** Open ports, and their TLS if they have any. */
  private record Ports(ClientPort clients, HttpPort metrics, Optional<PortSecurity> security) {}

  private final Ports ports;
  private final EtcdServices services;
  private final AtomicBoolean serving;
  private final Duration drain;
  private final TaskScope scope;
  private final Passwords passwords;

  private ClientFront(
      Ports ports,
      EtcdServices services,
      AtomicBoolean serving,
      Duration drain,
      TaskScope scope,
      Passwords passwords) {
    this.ports = ports;
    this.services = services;
    this.serving = serving;
    this.drain = drain;
    this.scope = scope;
    this.passwords = passwords;
  }

  /**
   * Opens the ports.
   *
   * @param addresses addresses of the ports. Their TLS is closed with the ports
   * @param auth authentication of clients
   * @param root turns authentication on at the start; clients wait for that. Null for none
   * @throws StartException if a port cannot listen on an address
   */
  static ClientFront open(
      Node node,
      Addresses addresses,
      Monitoring monitoring,
      Limits limits,
      AuthOptions auth,
      @Nullable InitialRoot root)
      throws StartException {
    PrometheusRegistry registry = monitoring.registry();
    Passwords passwords = new Passwords(auth.bcryptCost());
    TaskScope scope = TaskScope.openIndependent("clients");
    List<Runnable> undo = new ArrayList<>(List.of(passwords::close, scope::close));
    try {
      ScopeTimer timer = ScopeTimer.start(scope);
      CompletableFuture<?> prepared = node.auth().enabled().thenCompose(on -> passwords.prepare());
      AtomicBoolean serving = new AtomicBoolean(true);
      ConnectionSpreader spreader = reportingSpreader(node, serving, monitoring);
      Logins logins = logins(node.auth(), passwords, auth, new LoginMetrics(registry));
      if (root != null) {
        scope.fork("initial-root", () -> root.run(passwords));
      }
      var currency = new NodeCurrency(node, () -> root != null && root.isPending(), timer);
      MemoryBudget memory = node.memory();
      EtcdServices services = services(currency, logins, limits, memory, timer, monitoring);
      undo.addFirst(services::close);
      if (node.isReplica()) {
        reportHealth(scope, services, serving, spreader::isReady);
      }
      InfoEndpoints info = new InfoEndpoints(registry, timer);
      Map<String, Endpoint> watched = new HashMap<>(info.metrics());
      watched.putAll(health(currency, serving, monitoring, limits, timer).endpoints());
      Map<String, Endpoint> all = new HashMap<>(info.process());
      all.putAll(watched);
      List<ServerServiceDefinition> definitions =
          monitoring.callTimes()
              ? new CallTimes(registry).measured(services.definitions())
              : services.definitions();
      int messageBytesMax = EtcdServices.messageBytesMax(limits.requestBytesMax());
      int textBytesMax = JSON_BYTES_PER_BYTE * messageBytesMax;
      Workers workers = new Workers(timer, limits.requestTimeout(), memory);
      all.putAll(data(services, addresses.clients(), limits, textBytesMax, workers, timer));
      HttpOptions http = limits.http();
      Endpoint rules = new AccessRules(http.hosts(), http.origins(), http.names(), new Router(all));
      HttpPort metrics =
          HttpPort.open(addresses.scrapers(), new HttpConnections(scraping(http, watched)));
      undo.addFirst(() -> metrics.close(Duration.ZERO));
      if (node.auth().state().enabled()) {
        prepared.join(); // clients log in as soon as the port is open
      }
      ClientPort port =
          ClientPort.open(
              addresses.clients(),
              definitions,
              services.incoming(),
              new ClientPort.Http(
                  new HttpConnections(rules, textBytesMax, memory, services.unsentReplies()),
                  addresses.http()),
              messageBytesMax,
              limits.connections(),
              new ClientPort.Room(
                  DescriptorShares.ofProcess().clients(), memory.pool(MemoryShare.CONNECTIONS)),
              spreader.connections());
      spreader.start(scope, limits.connections().spreading(), services::handOverStreams);
      return new ClientFront(
          new Ports(port, metrics, addresses.clients().security()),
          services,
          serving,
          limits.drain(),
          scope,
          passwords);
    } catch (StartException | RuntimeException | Error e) {
      undo.forEach(Runnable::run);
      throw e;
    }
  }

  /** Guards the port for metrics. As in etcd, probes and scrapers may call it by any name. */
  private static Endpoint scraping(HttpOptions http, Map<String, Endpoint> endpoints) {
    return new AccessRules(Set.of(), http.origins(), http.names(), new Router(endpoints));
  }

  /** Creates the spreader, and adds its figures and the server's metrics to the member's report. */
  private static ConnectionSpreader reportingSpreader(
      Node node, AtomicBoolean serving, Monitoring monitoring) {
    PrometheusRegistry registry = monitoring.registry();
    ConnectionSpreader spreader = new ConnectionSpreader(node, serving::get, registry);
    node.report()
        .addDetails(() -> spreader.addTo(ReportFigures.of(registry, node.storeStatistics())));
    return spreader;
  }

  /** Returns the endpoints for data, and the console that uses them, as far as they are on. */
  private static Map<String, Endpoint> data(
      EtcdServices services,
      PortAddresses clients,
      Limits limits,
      int textBytesMax,
      Workers workers,
      ScopeTimer timer) {
    Map<String, Endpoint> endpoints = new HashMap<>();
    if (limits.http().console()) {
      endpoints.putAll(new ConsoleFiles(timer).endpoints());
    }
    if (limits.http().data()) {
      RestApi rest = new RestApi(services, clients::certificateUser, workers);
      endpoints.put("/", rest.pagesAtRoot(new Router(endpoints)));
      endpoints.putAll(rest.endpoints());
      endpoints.putAll(new JsonGateway(services, textBytesMax).endpoints());
    }
    return endpoints;
  }

  private static HealthEndpoints health(
      NodeCurrency currency,
      AtomicBoolean serving,
      Monitoring monitoring,
      Limits limits,
      ScopeTimer timer) {
    Node node = currency.node();
    return new HealthEndpoints(
        node.store(),
        new HealthEndpoints.MemberState(
            () -> followsLeader(node),
            () ->
                node.isInstance()
                    ? currency.isStarting()
                    : !node.isReplica() && node.consensus().learner(),
            node::isFarBehind,
            node::isCatchingUp,
            currency::unfinishedStart,
            node::diskTrouble),
        serving::get,
        monitoring.process()::healthChecked,
        timer,
        limits.requestTimeout());
  }

  /**
   * Returns true if the member has a leader. A replica that is far behind counts as without one.
   */
  private static boolean followsLeader(Node node) {
    return node.consensus().hasLeader() && !node.isFarBehind();
  }

  /** Makes the health service of gRPC follow the readiness of a replica. */
  private static void reportHealth(
      TaskScope scope, EtcdServices services, AtomicBoolean serving, BooleanSupplier ready) {
    services.setHealthy(ready.getAsBoolean());
    scope.forkEvery(
        "health",
        HEALTH_INTERVAL,
        () -> {
          if (serving.get()) {
            services.setHealthy(ready.getAsBoolean());
          }
        });
  }

  private static Logins logins(
      AuthStore users, Passwords passwords, AuthOptions auth, LoginMetrics metrics) {
    Tokens tokens =
        auth.tokenKey()
            .<Tokens>map(key -> new SignedTokens(users, key, InstantSource.system()))
            .orElse(users);
    return new Logins(
        users,
        tokens,
        passwords,
        new LoginLimits(auth.failedLoginsMax(), System::nanoTime, metrics),
        auth.rootPassword().isPresent());
  }

  private static EtcdServices services(
      NodeCurrency currency,
      Logins logins,
      Limits limits,
      MemoryBudget memory,
      ScopeTimer timer,
      Monitoring monitoring) {
    Node node = currency.node();
    return new EtcdServices(
        new EtcdServices.Stores(
            node.store(),
            node.cluster(),
            node.upgrades(),
            logins,
            currency,
            new NodeOverview(node),
            monitoring.audit()),
        node::staysLearner,
        () -> followsLeader(node),
        new ServiceLimits(
            limits.electionTimeout(), limits.requestTimeout(), limits.requestBytesMax(), memory),
        timer,
        new CallMetrics(monitoring.registry()),
        monitoring.member().accounts());
  }

  /** Returns the hosts and ports of the client port, without Unix sockets. */
  List<InetSocketAddress> addresses() {
    return ports.clients().addresses();
  }

  /**
   * Reports the server as not serving, refuses new calls, and waits until the running calls have
   * ended.
   */
  @Override
  public void drain() {
    serving.set(false);
    // Before the streams end, so that their clients do not open them here again.
    ports.clients().stopAccepting();
    services.stopServing();
    ports.clients().drain(drain);
  }

  /** Closes the ports. */
  @Override
  public void close() {
    try {
      ports.clients().close();
      services.close();
    } finally {
      ports.metrics().close(METRICS_DRAIN);
      ports.security().ifPresent(PortSecurity::close);
      passwords.close();
      scope.close();
    }
  }
}
