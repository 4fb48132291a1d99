package io.metastore.raft.embedded;

import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.OpenOptions;
import io.metastore.api.TlsSource;
import io.metastore.api.net.Urls;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.raft.Node;
import io.metastore.raft.options.ClusterEntry;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.DivergenceOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MaintenanceOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.options.SystemText;
import io.metastore.raft.options.TuningOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Translates the options that a program has set into those of a node. */
final class EmbeddedOptions {
  /** Version of the etcd API that a node reports, the same as in {@code metastore-app}. */
  private static final String ETCD_VERSION = "3.7.1";

  private EmbeddedOptions() {}

  /**
   * Returns the options of a node.
   *
   * @param endpoints URLs that clients get in the member list
   */
  static NodeOptions of(
      EmbeddedSetup setup, StorageEngineProvider engine, Path directory, List<URI> endpoints)
      throws StartException {
    SystemText.check(directory);
    OpenOptions options = setup.options();
    boolean fixed = options.cluster().isEmpty();

    // Only a running cluster that switches to TLS has a use for a port in the clear.
    if (options.tls().isPresent()
        && options.peerListen().getPort() != 0
        && !Urls.isSecure(options.peerUrl())
        && !Node.hasData(directory)) {
      throw new StartException(
          "the peer URL "
              + options.peerUrl()
              + " must begin with https:// because this member has a certificate for the others");
    }
    String token = options.token();
    if (fixed && options.peerListen().getPort() == 0 && token.equals(OpenOptions.ALONE)) {
      try {
        token = ClusterToken.of(directory, token);
      } catch (IOException e) {
        throw new StartException("data-dir: " + directory + " cannot be used: " + e, e);
      }
    }
    MemberOptions withPeers =
        MemberOptions.of(
                options.name(),
                directory,
                options.peerListen(),
                List.of(options.peerUrl()),
                endpoints)
            .withPeerTransport(options.peerTransport());
    return new NodeOptions(
        fixed && options.peerListen().getPort() == 0
            ? withPeers.withoutPeers()
            : options.tls().map(tls -> withPeers.withPeerTls(peerTls(tls))).orElse(withPeers),
        new EngineOptions(engine, options.storageSettings()),
        cluster(options, token),
        tuning(setup),
        new MaintenanceOptions(
            options.history(),
            options.revisions(),
            options.quotaBytes(),
            options.quotaAutoDisarm(),
            DivergenceOptions.DEFAULT),
        ETCD_VERSION,
        NodeMetrics.NONE);
  }

  private static TuningOptions tuning(EmbeddedSetup setup) {
    OpenOptions options = setup.options();
    TuningOptions defaults = TuningOptions.DEFAULTS;
    return new TuningOptions(
        options.heartbeatInterval(),
        options.electionTimeout(),
        defaults.watchProgressInterval(),
        defaults.leaseCheckpoints(),
        defaults.tokenTtl(),
        new TuningOptions.Limits(
            defaults.limits().proposalQueueMax(),
            options.requestBytesMax() > 0
                ? options.requestBytesMax()
                : defaults.limits().requestBytesMax(),
            options.txnOpsMax() > 0 ? options.txnOpsMax() : defaults.limits().txnOpsMax(),
            options.keyBytesMax(),
            options.requestTimeout()),
        options.memoryBytes());
  }

  private static ClusterOptions cluster(OpenOptions options, String token) {
    Map<String, List<URI>> members = new HashMap<>(options.founders());
    ClusterEntry entry =
        options.bootstrap() instanceof Bootstrap.FoundOrJoin
            ? ClusterEntry.FOUND_OR_JOIN
            : ClusterEntry.FOUND_OR_FAIL;
    if (options.bootstrap() instanceof Bootstrap.Join join) {
      join.members().forEach(url -> members.put("at " + url.getAuthority(), List.of(url)));
      ClusterEntry learner = join.replica() ? ClusterEntry.REPLICA : ClusterEntry.JOIN_AS_LEARNER;
      entry = join.promoted() ? ClusterEntry.JOIN : learner;
    }
    return ClusterOptions.ofNew(members, token).withEntry(entry);
  }

  private static TlsOptions peerTls(TlsSource source) {
    TlsOptions tls = TlsOptions.of(source, TrustOptions.Verified.BOTH);
    return tls.withTrust(tls.trust().withSourceChecked().withServersOnly());
  }
}
