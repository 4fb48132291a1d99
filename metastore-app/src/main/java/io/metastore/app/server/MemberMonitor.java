package io.metastore.app.server;

import com.google.common.base.Suppliers;
import com.google.protobuf.MessageLite;
import io.metastore.app.account.Accounts;
import io.metastore.app.account.ProgramCalls;
import io.metastore.app.account.SlowRequestLog;
import io.metastore.app.account.TrafficReports;
import io.metastore.app.config.SlowRequestLimits;
import io.metastore.app.http.InfoEndpoints;
import io.metastore.app.metrics.CertificateGauge;
import io.metastore.app.metrics.NodeGauges;
import io.metastore.app.metrics.ReportFigures;
import io.metastore.app.metrics.ServerMetrics;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.raft.Node;
import io.metastore.raft.embedded.NodeMonitor;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Metrics, accounts of callers and slow log of one member, in a server or in a program. It needs no
 * port and has no thread. Thread-safe.
 */
final class MemberMonitor implements NodeMonitor {
  private record Observed(
      Accounts accounts, ProgramCalls program, Supplier<PrometheusRegistry> registry) {}

  private final PrometheusRegistry registry;
  private final CertificateGauge certificates;
  private final ServerMetrics receiver;
  private final SlowRequestLimits slowRequests;
  private final boolean certified;
  // Set once, when the node has started.
  private volatile @Nullable Observed observed;

  /**
   * Creates the monitor. The audit log gets the actions that no client has requested.
   *
   * @param certified true if clients need a certificate, which a reader of metrics may lack
   */
  MemberMonitor(
      PrometheusRegistry registry,
      CertificateGauge certificates,
      NodeMetrics audit,
      SlowRequestLimits slowRequests,
      boolean certified) {
    this.certified = certified;
    this.registry = registry;
    this.certificates = certificates;
    this.slowRequests = slowRequests;
    receiver = new ServerMetrics(registry, audit);
  }

  @Override
  public ServerMetrics receiver() {
    return receiver;
  }

  @Override
  public void observe(Node node, long quotaBytes) {
    var slowLog = new SlowRequestLog(slowRequests, node.report().executor());
    var accounts = new Accounts(node.memory().bytes(), slowLog, System::nanoTime);
    // The gauges wait for their first reader, because they would slow down a program's start.
    observed =
        new Observed(
            accounts,
            new ProgramCalls(accounts),
            Suppliers.memoize(() -> addGauges(node, quotaBytes)));
    node.report().addTraffic(() -> TrafficReports.ofMember(accounts));
    node.report().addDetails(() -> ReportFigures.of(registry(), node.storeStatistics()));
  }

  private PrometheusRegistry addGauges(Node node, long quotaBytes) {
    receiver.quota(quotaBytes, () -> node.storageSizes().totalBytes());
    certificates.add("peers", node::peerCertificates, node::authorityExpiries);
    NodeGauges.register(registry, node, certified);
    return registry;
  }

  private Observed observed() {
    return Objects.requireNonNull(observed, "the node has not started");
  }

  PrometheusRegistry registry() {
    return observed().registry().get();
  }

  Accounts accounts() {
    return observed().accounts();
  }

  CertificateGauge certificates() {
    return certificates;
  }

  @Override
  public NodeMonitor.RequestMeter request(String method, MessageLite request) {
    return observed().program().request(method, request);
  }

  @Override
  public NodeMonitor.WatchMeter watch(WatchCreateRequest request) {
    return observed().program().watch(request);
  }

  @Override
  public String metrics() {
    return new String(InfoEndpoints.text(registry()), StandardCharsets.UTF_8);
  }
}
