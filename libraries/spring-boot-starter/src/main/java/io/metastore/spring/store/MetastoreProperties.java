package io.metastore.spring.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.unit.DataSize;

/**
 * Properties of the starter. A component is null if its property is not set and has no default.
 * IDEs show the descriptions of the components, so these are plain text.
 *
 * @param enabled Whether to open a store. If false, there are no beans and no imports.
 * @param requestTimeout Time that a call may take.
 * @param remote Servers to connect to.
 * @param embedded Store in this application.
 * @param tls Files or SSL bundle for TLS.
 * @param config Imports of configuration.
 * @param locks Locks for Spring Integration.
 */
@ConfigurationProperties(MetastoreProperties.PREFIX)
public record MetastoreProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("7s") Duration requestTimeout,
    @Nullable Remote remote,
    @Nullable Embedded embedded,
    @DefaultValue Tls tls,
    @DefaultValue Config config,
    @DefaultValue Locks locks) {
  /** First element of the name of each property. */
  public static final String PREFIX = "metastore";

  /**
   * Reads the properties.
   *
   * @throws SetupException if a property is unknown or malformed
   */
  public static MetastoreProperties of(ConfigurableEnvironment environment) {
    return StrictBinding.bind(environment, MetastoreProperties.class);
  }

  /**
   * Servers to connect to.
   *
   * @param endpoints Client URLs of the members of one cluster, such as http://db1:2379.
   * @param username User to log in as, if the cluster has authentication.
   * @param password Password of the user.
   * @param followMembers Whether the endpoints follow the members of the cluster.
   */
  public record Remote(
      @DefaultValue List<String> endpoints,
      @Nullable String username,
      @Nullable String password,
      @DefaultValue("false") boolean followMembers) {

    @Override
    public String toString() {
      // A mistyped endpoint may contain a password too.
      return "Remote[" + endpoints.size() + " endpoints, username=" + username + "]";
    }
  }

  /**
   * Store in this application.
   *
   * @param directory Directory of the store's log and data. It is created if it is missing.
   * @param storage Storage engine. Only "memory" works without a directory, and then keeps nothing.
   * @param storageSettings Settings of the storage engine by name.
   * @param memory Part of the heap that the store may use. By default the whole heap.
   * @param clientAddress Host and port to serve etcd's clients on, such as 127.0.0.1:2379.
   * @param maintenance Limits of the store's size.
   * @param cluster Cluster of which this store is a member.
   */
  public record Embedded(
      @Nullable String directory,
      @DefaultValue("rocksdb") String storage,
      @DefaultValue Map<String, String> storageSettings,
      @Nullable DataSize memory,
      @Nullable String clientAddress,
      @DefaultValue Maintenance maintenance,
      @Nullable Cluster cluster) {
    /**
     * Limits of an embedded store's size.
     *
     * @param history Age up to which history is kept. By default all history is kept.
     * @param revisions Number of revisions that are kept, instead of an age.
     * @param quota Size above which the store refuses writes. By default there is no limit.
     * @param maxKeyBytes Length of the longest key that a put may have, such as 1024 or 1KB. By
     *     default there is no limit.
     */
    public record Maintenance(
        @Nullable Duration history,
        @Nullable Long revisions,
        @Nullable DataSize quota,
        @Nullable DataSize maxKeyBytes) {}

    /**
     * Cluster of an embedded store.
     *
     * @param name Name of this member, unique in the cluster.
     * @param members Founding members, each as name=URL, such as a=http://app1:2380.
     * @param join URLs of members of a running cluster, which this member joins.
     * @param peerUrl URL at which the other members reach this one, if it joins.
     * @param listenAddress Host and port to listen on for other members. By default those of this
     *     member's URL.
     * @param token Text that distinguishes clusters with equal founding members.
     * @param electionTimeout Time without a leader after which a member starts an election. The
     *     leader sends ten heartbeats in this time.
     */
    public record Cluster(
        @Nullable String name,
        @DefaultValue List<String> members,
        @DefaultValue List<String> join,
        @Nullable String peerUrl,
        @Nullable String listenAddress,
        @DefaultValue("metastore") String token,
        @DefaultValue("1s") Duration electionTimeout) {}
  }

  /**
   * PEM files or SSL bundle for TLS.
   *
   * @param certificate PEM file with the certificate of this application.
   * @param key PEM file with the private key of the certificate, without a password.
   * @param authorities PEM file with the certificates of the trusted authorities. For a remote
   *     store, by default those of the JDK.
   * @param bundle Name of an SSL bundle of Spring Boot, instead of the files.
   */
  public record Tls(
      @Nullable String certificate,
      @Nullable String key,
      @Nullable String authorities,
      @Nullable String bundle) {}

  /**
   * Imports of configuration.
   *
   * @param enabled Whether spring.config.import=metastore: imports anything.
   * @param refresh Whether changes in the store reach the running application.
   * @param timeout Time that the start waits for the store. By default 60s, or 10s if the import is
   *     optional.
   */
  public record Config(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("true") boolean refresh,
      @Nullable Duration timeout) {}

  /**
   * Locks for Spring Integration.
   *
   * @param prefix Prefix of the keys of all locks.
   * @param ttl Time after which the locks of a dead or disconnected instance are released.
   */
  public record Locks(@DefaultValue("/locks/") String prefix, @DefaultValue("10s") Duration ttl) {}
}
