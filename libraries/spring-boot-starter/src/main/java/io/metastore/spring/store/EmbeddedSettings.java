package io.metastore.spring.store;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.TlsSource;
import io.metastore.spring.store.MetastoreProperties.Embedded;
import io.metastore.spring.store.MetastoreProperties.Embedded.Cluster;
import io.metastore.spring.store.MetastoreProperties.Tls;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Translation of {@code metastore.embedded.*} into the options of a store. */
final class EmbeddedSettings {
  private static final String EMBEDDED = "metastore.embedded.";
  private static final String CLUSTER = EMBEDDED + "cluster.";
  private static final String MEMBERS = CLUSTER + "members";
  private static final String JOIN = CLUSTER + "join";
  private static final String PEER_URL = CLUSTER + "peer-url";
  private static final int HEARTBEATS_PER_ELECTION = 10;

  private EmbeddedSettings() {}

  static EmbeddedSetup setup(Embedded embedded, Tls tls, @Nullable TlsSource bundle) {
    EmbeddedSetup setup =
        Metastore.inMemory()
            .keepingAllHistory()
            .withStorage(embedded.storage(), embedded.storageSettings());
    if (embedded.directory() != null) {
      setup =
          setup.withDirectory(
              new PropertyValue(EMBEDDED + "directory", embedded.directory()).path());
    } else if (!embedded.storage().equals("memory")) {
      throw StoreOpener.missing(EMBEDDED + "directory", "the storage " + embedded.storage());
    }
    if (embedded.memory() != null) {
      try {
        setup = setup.withMemory(embedded.memory().toBytes());
      } catch (IllegalArgumentException e) {
        throw new SetupException(
            EMBEDDED + "memory: " + e.getMessage() + ".", "Set it to a size such as 64MB.");
      }
    }
    if (embedded.clientAddress() != null) {
      setup =
          setup.servingClients(
              new PropertyValue(EMBEDDED + "client-address", embedded.clientAddress()).address());
    }
    if (embedded.cluster() != null) {
      setup = member(setup, embedded.cluster(), StoreOpener.isSet(tls));
    }
    if (StoreOpener.isSet(tls)) {
      setup = setup.withTls(bundle != null ? bundle : files(tls));
    }
    return limited(setup, embedded.maintenance());
  }

  static void requirePort(Embedded embedded) {
    if (embedded.cluster() == null && embedded.clientAddress() == null) {
      throw new SetupException(
          "metastore.tls.* is set, but the embedded store has no port.",
          "Remove it, or set " + EMBEDDED + "client-address or metastore.auto-cluster.*.");
    }
  }

  private static TlsSource files(Tls tls) {
    if (tls.certificate() == null || tls.key() == null || tls.authorities() == null) {
      throw StoreOpener.missing(
          "metastore.tls." + (tls.authorities() == null ? "authorities" : "certificate"),
          "an embedded store with TLS");
    }
    return TlsSource.ofPem(
        StoreOpener.file("certificate", tls.certificate()),
        StoreOpener.file("key", tls.key()),
        StoreOpener.file("authorities", tls.authorities()));
  }

  private static EmbeddedSetup limited(EmbeddedSetup setup, Embedded.Maintenance limits) {
    String group = EMBEDDED + "maintenance.";
    if (limits.history() != null && limits.revisions() != null) {
      throw both(group + "history", group + "revisions");
    }
    EmbeddedSetup limited = setup;
    if (limits.history() != null) {
      limited =
          limited.keepingHistory(
              PropertyValue.atLeast(group + "history", limits.history(), Duration.ofSeconds(1)));
    }
    if (limits.revisions() != null) {
      limited = limited.keepingRevisions(positive(group + "revisions", limits.revisions()));
    }
    if (limits.maxKeyBytes() != null) {
      long bytes = positive(group + "max-key-bytes", limits.maxKeyBytes().toBytes());
      limited = limited.withKeyLimit(Math.clamp(bytes, 1, Integer.MAX_VALUE));
    }
    return limits.quota() == null
        ? limited
        : limited.withQuota(positive(group + "quota", limits.quota().toBytes()));
  }

  private static long positive(String property, long value) {
    if (value <= 0) {
      throw new PropertyValue(property, Long.toString(value))
          .refused("is not positive", "Remove it if there should be no limit.");
    }
    return value;
  }

  private static EmbeddedSetup member(EmbeddedSetup setup, Cluster cluster, boolean tls) {
    String name = cluster.name();
    if (name == null) {
      throw StoreOpener.missing(CLUSTER + "name", "a member of a cluster");
    }
    String scheme = tls ? "https" : "http";
    EmbeddedSetup member =
        cluster.join().isEmpty()
            ? founder(setup, name, cluster, scheme)
            : joiner(setup, name, cluster, scheme);
    if (cluster.listenAddress() != null) {
      member =
          member.withPeerListen(
              new PropertyValue(CLUSTER + "listen-address", cluster.listenAddress()).address());
    }
    return electing(member, CLUSTER + "election-timeout", cluster.electionTimeout());
  }

  static EmbeddedSetup electing(EmbeddedSetup member, String property, Duration timeout) {
    Duration election = PropertyValue.atLeast(property, timeout, Duration.ofMillis(100));
    return member.withElections(election.dividedBy(HEARTBEATS_PER_ELECTION), election);
  }

  private static EmbeddedSetup founder(
      EmbeddedSetup setup, String name, Cluster cluster, String scheme) {
    if (cluster.members().isEmpty()) {
      throw StoreOpener.missing(MEMBERS, "a member without " + JOIN);
    }
    if (cluster.peerUrl() != null) {
      throw both(MEMBERS, PEER_URL);
    }
    Map<String, URI> members = new LinkedHashMap<>();
    for (String member : cluster.members()) {
      String[] parts = member.split("=", 2);
      PropertyValue whole = new PropertyValue(MEMBERS, member);
      if (parts.length < 2 || parts[0].isBlank()) {
        throw whole.refused("has no name", "Write each member as name=http://host:port.");
      }
      URI url = new PropertyValue(MEMBERS, parts[1].strip()).url();
      if (members.containsValue(url) || members.put(parts[0].strip(), url) != null) {
        throw whole.refused("repeats a name or a URL", "Give each member its own.");
      }
    }
    StoreOpener.requireScheme(MEMBERS, members.values(), scheme);
    if (!members.containsKey(name)) {
      throw new PropertyValue(CLUSTER + "name", name)
          .refused(
              "is not in " + MEMBERS,
              "Use one of " + members.keySet() + ", or set " + JOIN + " instead of the members.");
    }
    return setup.asMember(name, members, cluster.token());
  }

  private static EmbeddedSetup joiner(
      EmbeddedSetup setup, String name, Cluster cluster, String scheme) {
    if (!cluster.members().isEmpty()) {
      throw both(MEMBERS, JOIN);
    }
    if (cluster.peerUrl() == null) {
      throw StoreOpener.missing(PEER_URL, JOIN);
    }
    URI own = new PropertyValue(PEER_URL, cluster.peerUrl()).url();
    List<URI> others = StoreOpener.urls(JOIN, cluster.join());
    StoreOpener.requireScheme(PEER_URL, List.of(own), scheme);
    StoreOpener.requireScheme(JOIN, others, scheme);
    return setup.asMember(name, own, cluster.token()).joining(others.toArray(URI[]::new));
  }

  static SetupException both(String first, String second) {
    return new SetupException(
        "Both " + first + " and " + second + " are set.", "Keep only one of them.");
  }
}
