package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Test of the keys and values that are in etcd's sample of a configuration file. */
final class SampleFileTest {
  private static final String SAMPLE =
      """
      name: 'default'
      data-dir:
      wal-dir:
      snapshot-count: 10000
      heartbeat-interval: 100
      election-timeout: 1000
      quota-backend-bytes: 0
      listen-peer-urls: http://localhost:2380
      listen-client-urls: http://localhost:2379
      max-snapshots: 5
      max-wals: 5
      cors:
      initial-advertise-peer-urls: http://localhost:2380
      advertise-client-urls: http://localhost:2379
      discovery:
      discovery-fallback: 'proxy'
      discovery-proxy:
      discovery-srv:
      initial-cluster:
      initial-cluster-token: 'etcd-cluster'
      initial-cluster-state: 'new'
      strict-reconfig-check: false
      enable-pprof: true
      proxy: 'off'
      proxy-failure-wait: 5000
      proxy-refresh-interval: 30000
      proxy-dial-timeout: 1000
      proxy-write-timeout: 5000
      proxy-read-timeout: 0
      client-transport-security:
        cert-file:
        key-file:
        client-cert-auth: false
        trusted-ca-file:
        auto-tls: false
      peer-transport-security:
        cert-file:
        key-file:
        client-cert-auth: false
        trusted-ca-file:
        auto-tls: false
        allowed-cn:
        allowed-hostname:
      self-signed-cert-validity: 1
      log-level: debug
      logger: zap
      log-outputs: [stderr]
      force-new-cluster: false
      auto-compaction-mode: periodic
      auto-compaction-retention: "1"
      cipher-suites: [
        TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
      ]
      tls-min-version: 'TLS1.2'
      tls-max-version: 'TLS1.3'
      """;

  @TempDir private Path folder;

  private ServerConfig read(String text) throws Exception {
    Path file = Files.writeString(folder.resolve("etcd.conf.yml"), text);
    return ServerConfig.of(Map.of("config-file", List.of(file.toString())), Map.of());
  }

  @Test
  void sampleFileOfEtcdIsAccepted() throws Exception {
    assertEquals("default", read(SAMPLE).member().name());
  }

  @Test
  void keysForMembersAreFlagsForMembers() throws Exception {
    PeerSecurity peers =
        read("""
            listen-peer-urls: https://127.0.0.1:2380
            peer-transport-security:
              cert-file: /c
              key-file: /k
              client-cert-auth: true
              trusted-ca-file: /ca
              allowed-cn: member
              allowed-hostname: member.example.com
              skip-client-san-verification: true
            """)
            .service()
            .tls()
            .peers();
    assertEquals(
        security(
            "--listen-peer-urls=https://127.0.0.1:2380",
            "--peer-cert-file=/c",
            "--peer-key-file=/k",
            "--peer-client-cert-auth=true",
            "--peer-trusted-ca-file=/ca",
            "--peer-cert-allowed-cn=member",
            "--peer-cert-allowed-hostname=member.example.com",
            "--peer-skip-client-san-verification=true"),
        peers);
  }

  private static PeerSecurity security(String... flags) throws ConfigException {
    Map<String, List<String>> given = new HashMap<>();
    for (String flag : flags) {
      String[] parts = flag.substring(2).split("=", 2);
      given.put(parts[0], List.of(parts[1]));
    }
    return ServerConfig.of(given, Map.of()).service().tls().peers();
  }
}
