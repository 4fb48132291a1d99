package io.metastore.app.server;

import io.metastore.api.memory.MemoryBudget;
import io.metastore.api.memory.MemoryShare;
import io.metastore.api.net.HostPort;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.app.audit.AuditLine;
import io.metastore.app.audit.AuditLog;
import io.metastore.app.audit.AuditWriter;
import io.metastore.app.audit.OwnActions;
import io.metastore.app.auth.InitialRoot;
import io.metastore.app.auth.PasswordFile;
import io.metastore.app.auth.PeerPassword;
import io.metastore.app.config.CertificateNote;
import io.metastore.app.config.ServerConfig;
import io.metastore.app.config.value.MetricsDetail;
import io.metastore.app.metrics.CertificateGauge;
import io.metastore.app.metrics.ProcessGauges;
import io.metastore.app.metrics.ServerMetrics;
import io.metastore.app.port.AddressCheck;
import io.metastore.app.port.ListenAddress;
import io.metastore.app.port.PortAddresses;
import io.metastore.app.port.PortSecurity;
import io.metastore.app.version.Versions;
import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.Node;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.PeerAccess;
import io.metastore.raft.options.StartException;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Node with its front end. Thread-safe. Several servers can run in one JVM.
 *
 * <p>The node starts before the ports open. Health, metrics and status answer from then on; other
 * calls wait until the node's store is current. To stop, the server reports itself as not serving,
 * refuses new calls and waits for the running ones. Then the node stops and fails the remaining
 * calls, and the ports close.
 */
public final class Server implements AutoCloseable {
  /** Starter of the node: {@link Node#start}, except in tests. */
  @FunctionalInterface
  public interface NodeStarter {
    /** Starts a node. */
    Node start(NodeOptions options) throws StartException, InterruptedException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  /**
   * Longest time that the only member of a cluster replays its log without serving clients. It is
   * the only one for sure only if no member was added, which would make it wait in vain.
   */
  private static final Duration REPLAY_MAX = Duration.ofSeconds(30);

  private final String name;
  private final Node node;
  private final ClientFront frontEnd;
  private final AuditLog audit;

  private final AtomicBoolean closing = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final CompletableFuture<Void> terminated;
  // Written once, before the end.
  private volatile @Nullable StartException lateRefusal;

  private Server(String name, Node node, ClientFront frontEnd, AuditLog audit) {

    this.audit = audit;
    this.name = name;
    this.node = node;
    this.frontEnd = frontEnd;

    this.terminated = node.terminated().thenCompose(done -> closed);
  }

  /**
   * Starts a server.
   *
   * @throws StartException if the server cannot start. Nothing is left running. If an address is
   *     the reason, nothing on disk has changed
   * @throws InterruptedException if the thread was interrupted; nothing is left running
   */
  public static Server start(ServerConfig config, StorageEngineProvider storage, NodeStarter nodes)
      throws StartException, InterruptedException {
    return start(config, storage, nodes, ClientFront.DRAIN);
  }

  /** Starts a server that waits so long for running calls when it stops. See the other method. */
  static Server start(
      ServerConfig config, StorageEngineProvider storage, NodeStarter nodes, Duration drain)
      throws StartException, InterruptedException {
    ServerConfig.MemberSettings member = config.member();
    boolean isNew = !Node.hasData(member.dataDirectory());
    Optional<PasswordFile> rootPassword = rootPassword(config, isNew);
    AddressCheck check = new AddressCheck();
    PortAddresses clients = check.take(config.spelled("listen-client-urls"), member.clientUrls());
    PortAddresses http =
        check.take(config.spelled("listen-client-http-urls"), config.service().http().urls());
    PortAddresses peers = check.take(config.spelled("listen-peer-urls"), member.peerUrls());
    PortAddresses scrapers =
        check.take(config.spelled("listen-metrics-urls"), member.metricsUrls());
    ClientFront.Addresses addresses = new ClientFront.Addresses(clients, http, scrapers);
    PrometheusRegistry registry = new PrometheusRegistry();
    CertificateGauge certificates = new CertificateGauge(registry);
    Optional<PortSecurity> security = ServerCertificates.open(config, certificates);
    if (security.isPresent()) {
      addresses = addresses.with(security.get());
    }
    AuditLog audit = AuditLog.OFF;
    try {
      audit = AuditWriter.open(config, registry);
      ProcessGauges process = new ProcessGauges(registry);
      ProcessGauges.registerJvm(registry);
      OwnActions own = new OwnActions(audit);
      MemberMonitor monitor = monitor(config, registry, certificates, own);
      var password = new PeerPassword(rootPassword, config.service().auth().bcryptCost());
      Node node = nodes.start(options(config, storage, peers, password, monitor.receiver()));
      try {
        CertificateNote.update(config, node.consensus().clusterId());
        monitor.observe(node, config.maintenance().quotaBytes());
        config.membership().finalizeAfter().ifPresent(node::finalizeUpgradesAfter);
        if (config.cluster().initialCluster().size() == 1 && !node.isInstance()) {
          // Nobody else has acknowledged writes, so the member can have all of them before it
          // serves clients. In a larger cluster it may have to wait for the others.
          var _ = node.awaitReady(REPLAY_MAX);
        }
        Optional<InitialRoot> root =
            rootPassword.map(
                file ->
                    new InitialRoot(member.name(), node.auth(), file, isNew, own::usersChanged));
        ClientFront frontEnd =
            ClientFront.open(
                node,
                addresses,
                new ClientFront.Monitoring(
                    monitor, process, config.service().metrics() == MetricsDetail.EXTENSIVE, audit),
                limits(config, drain),
                config.service().auth(),
                root.orElse(null));
        Server server = new Server(member.name(), node, frontEnd, audit);

        if (config.cluster().forceNew()) {
          audit.add(new AuditLine("ForceNewCluster", AuditLine.Outcome.OK));
        }
        server.started(config, root.map(InitialRoot::finished).orElseGet(CompletableFuture::allOf));
        return server;
      } catch (StartException | InterruptedException | RuntimeException e) {
        node.close();
        throw e;
      }
    } catch (StartException | InterruptedException | RuntimeException e) {
      security.ifPresent(PortSecurity::close);
      audit.close();
      throw e;
    }
  }

  /**
   * Returns the file with the password of root. A new member refuses to start if it cannot use the
   * file. But it may replace a member of a cluster that has authentication on. So with other
   * members, the file is refused only once the cluster needs it.
   */
  private static Optional<PasswordFile> rootPassword(ServerConfig config, boolean isNew)
      throws StartException {
    PasswordFile file = config.service().auth().rootPassword().orElse(null);
    if (file == null || !isNew) {
      return Optional.ofNullable(file);
    }
    boolean alone =
        config.cluster().initialCluster().size() == 1
            && config.cluster().entry().may(ClusterEntry.Right.FOUND)
            && config.membership().automatic().isEmpty();
    try {
      var _ = file.newPassword();
    } catch (StartException e) {
      if (alone) {
        throw e;
      }
      LogLine.warn(LOG)
          .addKeyValue("name", config.member().name())
          .addKeyValue("because", config.describe(e))
          .log("no password for root; this member exits unless its cluster has authentication on");
    }
    return Optional.of(file);
  }

  private static ClientFront.Limits limits(ServerConfig config, Duration drain) {
    return new ClientFront.Limits(
        config.tuning().electionTimeout(),
        config.service().requestTimeout(),
        drain,
        config.tuning().limits().requestBytesMax(),
        config.service().connections(),
        config.service().http().withNames(hostNames(config.member())));
  }

  private static List<String> hostNames(ServerConfig.MemberSettings member) {
    return Stream.of(member.advertiseClientUrls(), member.advertisePeerUrls())
        .flatMap(List::stream)
        .flatMap(url -> HostPort.in(url).stream())
        .map(HostPort::host)
        .toList();
  }

  /** Logs the memory budget, that the ports are open, and later that the member is ready. */
  private void started(ServerConfig config, CompletableFuture<Void> rootExists) {
    MemoryBudget memory = node.memory();
    LogLine.info(LOG)
        .addKeyValue("name", name)
        .addKeyValue("budget-mib", memory.bytes() >> 20)
        .addKeyValue("engine-mib", memory.sum(MemoryShare.Area.ENGINE) >> 20)
        .log("memory limits");
    LogLine.debug(LOG)
        .addKeyValue("name", name)
        .addKeyValue("heap-mib", memory.describe(MemoryShare.Area.HEAP))
        .addKeyValue("network-mib", memory.describe(MemoryShare.Area.NETWORK))
        .log("sizes of queues, caches and buffers");
    var _ = rootExists.whenComplete((done, failure) -> refuse(failure));
    CompletableFuture<Void> ready = node.ready().thenCompose(current -> rootExists);
    if (!ready.isDone()) {
      log(config, "listening for clients, waiting for the cluster");
    }
    var _ =
        ready
            .thenRun(() -> warnOfWebPages(config))
            .thenRun(
                () -> {
                  if (!closing.get()) {
                    log(config, "ready to serve client requests");
                    new NodeOverview(node).logMixedReleases(name);
                  }
                });
  }

  private void refuse(@Nullable Throwable failure) {
    if (failure != null && failure.getCause() instanceof StartException refusal) {
      lateRefusal = refusal;
      terminated.completeExceptionally(refusal);
    }
  }

  /**
   * Returns the reason if the server has ended because a setting proved unusable after its start.
   */
  public Optional<StartException> lateRefusal() {
    return Optional.ofNullable(lateRefusal);
  }

  /**
   * Needs a member that is ready, because an older store may not show that authentication is on.
   */
  private void warnOfWebPages(ServerConfig config) {
    if (config.service().http().admitsEveryPage() && !node.auth().state().enabled()) {
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .log(
              "every web page in a browser that reaches this member can read and change all data;"
                  + " replace the * in --cors with the origins that you trust");
    }
  }

  private void log(ServerConfig config, String event) {
    LogLine.info(LOG)
        .addKeyValue("name", name)
        .addKeyValue("client-urls", config.member().clientUrls())
        .addKeyValue("client-http-urls", config.service().http().urls())
        .addKeyValue("peer-urls", config.member().peerUrls())
        .addKeyValue("data-dir", config.member().namedDirectory())
        .addKeyValue("storage", config.engine().name())
        .log(event);
  }

  private static MemberMonitor monitor(
      ServerConfig config,
      PrometheusRegistry registry,
      CertificateGauge certificates,
      OwnActions own) {
    boolean certified = config.service().tls().clients().demandsCertificates();
    return new MemberMonitor(
        registry, certificates, own, config.service().log().slowRequests(), certified);
  }

  private static NodeOptions options(
      ServerConfig config,
      StorageEngineProvider storage,
      PortAddresses peers,
      PeerPassword password,
      ServerMetrics metrics)
      throws StartException {
    ServerConfig.MemberSettings member = config.member();
    return new NodeOptions(
        new MemberOptions(
            member.name(),
            member.dataDirectory(),
            peers.addresses().stream().map(ListenAddress::socket).toList(),
            member.advertisePeerUrls(),
            member.advertiseClientUrls(),
            new PeerAccess(
                ServerCertificates.ofPeers(config),
                password.file().isPresent()
                    || config.service().tls().clients().demandsCertificates(),
                password),
            config.engine().log()),
        new EngineOptions(storage, config.engine().settings()),
        config.cluster(),
        config.tuning(),
        config.maintenance(),
        Versions.ETCD_SERVER,
        metrics);
  }

  /** Returns the member. The server closes it. */
  public Node node() {
    return node;
  }

  /** Returns the hosts and ports of the client port, without Unix sockets. */
  public List<InetSocketAddress> addresses() {
    return frontEnd.addresses();
  }

  /**
   * Returns a future of the server's end. It completes after {@link #close}. It fails if the node
   * stops by itself because of a failure; the server must still be closed then.
   */
  public CompletableFuture<Void> terminated() {
    return terminated.copy();
  }

  /** Stops the server. Further calls, from any thread, wait until it has stopped. */
  @Override
  public void close() {
    if (!closing.compareAndSet(false, true)) {
      closed.join();
      return;
    }
    try {
      LogLine.info(LOG).addKeyValue("name", name).log("stopping");

      frontEnd.drain();
      LogLine.debug(LOG).addKeyValue("name", name).log("client port drained");
      try {
        node.close();
      } finally {
        frontEnd.close();
      }
      LogLine.info(LOG).addKeyValue("name", name).log("stopped");
    } finally {
      audit.close();
      closed.complete(null);
    }
  }
}
