package io.metastore.app.server;

import io.metastore.app.audit.AuditLog;
import io.metastore.app.auth.Passwords;
import io.metastore.app.config.AuthOptions;
import io.metastore.app.config.ConnectionLimits;
import io.metastore.app.config.HttpOptions;
import io.metastore.app.config.SlowRequestLimits;
import io.metastore.app.metrics.CertificateGauge;
import io.metastore.app.metrics.ProcessGauges;
import io.metastore.app.port.AddressCheck;
import io.metastore.app.port.ListenAddress;
import io.metastore.app.port.PortAddresses;
import io.metastore.app.port.PortSecurity;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.tls.TlsCredentials;
import io.metastore.core.tls.TlsException;
import io.metastore.protocol.NettyEvents;
import io.metastore.raft.Node;
import io.metastore.raft.embedded.FrontEndProvider;
import io.metastore.raft.embedded.NodeMonitor;
import io.metastore.raft.options.StartException;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Provider of the client port for a node that is embedded in another program. Thread-safe. */
public final class EmbeddedFrontEnd implements FrontEndProvider {
  static {
    NettyEvents.turnOff();
  }

  /** The default of a server. */
  private static final int BCRYPT_COST = 10;

  /** Called by the service loader. */
  public EmbeddedFrontEnd() {}

  @Override
  public FrontEnd serve(
      Node node, NodeMonitor monitor, Port port, Duration electionTimeout, Duration requestTimeout)
      throws StartException {
    MemberMonitor own = (MemberMonitor) monitor;
    PortAddresses addresses = addresses(port, own.certificates());
    HttpOptions http = HttpOptions.defaults().withNames(List.of(port.address().getHostString()));
    try {
      return open(node, own, addresses, http, electionTimeout, requestTimeout);
    } catch (StartException | RuntimeException | Error e) {
      addresses.security().ifPresent(PortSecurity::close);
      throw e;
    }
  }

  @Override
  public NodeMonitor monitor() {
    PrometheusRegistry registry = new PrometheusRegistry();
    // An embedded member has its metrics on the port of its clients, behind the same certificates.
    return new MemberMonitor(
        registry,
        new CertificateGauge(registry),
        NodeMetrics.NONE,
        SlowRequestLimits.DEFAULTS,
        /* certified= */ false);
  }

  @Override
  public String hashPassword(String password) {
    try (Passwords passwords = new Passwords(BCRYPT_COST)) {
      return passwords.hash(password).join();
    }
  }

  private static PortAddresses addresses(Port port, CertificateGauge gauge) throws StartException {
    String setting = "client address " + port.address();
    AddressCheck.awaitFree(setting + ": ", port.address());
    if (port.tls().isEmpty()) {
      return PortAddresses.plain(setting, port.address());
    }
    try {
      TlsCredentials credentials = TlsCredentials.openForServer("clients", port.tls().get());
      gauge.add("clients", credentials::expiries, credentials::authorityExpiries);
      return new PortAddresses(
          setting,
          List.of(new ListenAddress(port.address(), true)),
          Optional.of(new PortSecurity(credentials, true)));
    } catch (TlsException e) {
      throw new StartException(String.valueOf(e.getMessage()), e);
    }
  }

  private static FrontEnd open(
      Node node,
      MemberMonitor monitor,
      PortAddresses addresses,
      HttpOptions http,
      Duration electionTimeout,
      Duration requestTimeout)
      throws StartException {
    return ClientFront.open(
        node,
        new ClientFront.Addresses(addresses, PortAddresses.NONE, PortAddresses.NONE),
        new ClientFront.Monitoring(
            monitor, new ProcessGauges(monitor.registry()), false, AuditLog.OFF),
        new ClientFront.Limits(
            electionTimeout,
            requestTimeout,
            ClientFront.DRAIN,
            node.requestBytesMax(),
            ConnectionLimits.defaults(),
            http),
        AuthOptions.defaults(),
        /* root= */ null);
  }
}
