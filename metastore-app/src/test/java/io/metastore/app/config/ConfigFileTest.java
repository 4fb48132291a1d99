package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people and their templates write them. In the tables, ¶ is a line's end and → a tab. */
final class ConfigFileTest {
  @TempDir private Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("f"), text.replace('¶', '\n').replace('→', '\t'));
  }

  private static ServerConfig read(Path file) throws ConfigException {
    return ServerConfig.of(Map.of("config-file", List.of(file.toString())), Map.of());
  }

  private static ServerConfig ofFlags(String flags) throws ConfigException {
    Map<String, List<String>> given = new HashMap<>();
    for (String flag : flags.isEmpty() ? new String[0] : flags.split(" ", -1)) {
      String[] parts = flag.replace('→', '\t').split("=", 2);
      given.put(parts[0], List.of(parts[1]));
    }
    return ServerConfig.of(given, Map.of());
  }

  private static List<Object> meaning(ServerConfig config) {
    return List.of(
        config.member(),
        config.engine(),
        config.cluster(),
        config.tuning(),
        config.maintenance(),
        config.service());
  }

  private String withoutFolder(Object text) {
    return text.toString().replace(folder + "/", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          enable-pprof: False|``
          client-transport-security: {client-cert-auth: False, auto-tls: No}|``
          peer-transport-security: {client-cert-auth: OFF, cert-file: '', allowed-cn: []}|``
          strict-reconfig-check: no|strict-reconfig-check=false
          pre-vote: n¶force-new-cluster: Yes|pre-vote=false force-new-cluster=true
          proxy: off¶enable-v2: FALSE¶socket-options: {reuse-address: true}|``
          discovery-srv: ''¶wal-dir: ""¶log-format: ''¶metrics: ''¶auth-token: ''|``
          listen-client-urls: ''¶initial-cluster-state: ''¶log-outputs: []|``
          name: ~¶data-dir: Null¶wal-dir: NULL¶client-transport-security:|``
          watch-progress-notify-interval: 5000000000|watch-progress-notify-interval=5s
          experimental-corrupt-check-time: 3.6e+12|corrupt-check-time=1h
          grpc-keepalive-interval: 0¶grpc-keepalive-timeout: 3s|grpc-keepalive-interval=0s grpc-keepalive-timeout=3s
          grpc-keepalive-min-time: 1500µs|grpc-keepalive-min-time=1.5ms
          quota-backend-bytes: 8.589934592e+09|quota-backend-bytes=8589934592
          quota-backend-bytes: 8_589_934_592|quota-backend-bytes=8589934592
          max-txn-ops: 0x100¶max-request-bytes: 2048.0|max-txn-ops=256 max-request-bytes=2048
          name: 1.10|name=1.10
          name: 007¶initial-cluster-token: 1e3|name=007 initial-cluster-token=1e3
          name: no¶initial-cluster-token: 'null'|name=no initial-cluster-token=null
          name: !!str 2024-01-02|name=2024-01-02
          log-level:→debug|log-level=debug
          initial-cluster-token:→x→y→# why|initial-cluster-token=x→y
          name:→→a→# mine¶→¶→# more¶log-level→: warn→|name=a log-level=warn
          name:→'a'→¶initial-cluster-token:→"x→y"|name=a initial-cluster-token=x→y
          log-outputs:→[stdout,→stderr]|log-outputs=stdout,stderr
          log-outputs:¶-→stdout|log-outputs=stdout
          {¶→"name":→"a",¶→"log-outputs": [¶→→"stdout"¶→]¶}|name=a log-outputs=stdout
          log-level: INFO¶Log-Format: json|log-format=json
          log-outputs: [systemd/journal, 'file:///l']|log-outputs=stderr,/l
          initial-cluster: default=http://127.0.0.1:2380,|``
          initial-cluster: >¶  default=http://127.0.0.1:2380,¶|``
          feature-gates: LeaseCheckpoint=true,|enable-lease-checkpoint=true
          name: &n a¶initial-cluster-token: *n|name=a initial-cluster-token=a
          <<: [{name: a}, {name: b, max-txn-ops: 5}]¶max-txn-ops: 6|name=a max-txn-ops=6
          %YAML 1.1¶---¶name: a¶...¶|name=a
          """)
  void fileMeansTheFlags(String text, String flags) throws Exception {
    ServerConfig config = read(file(text));
    assertEquals(meaning(ofFlags(flags)), meaning(config));
    assertEquals(List.of(), config.remarks().warnings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          log-levle: debug|``|f:1: log-levle is not a setting; did you mean log-level?
          ansible_managed: {by: me}|``|f:1: ansible_managed is not a setting
          name: a¶names: [a, b]|name=a|f:2: names is not a setting; did you mean name?
          client-cert-auht: False|``|f:1: client-cert-auht is not a setting
          name: a¶name: b|name=b|f:1: name is ignored, because it is set again in line 2
          name: a¶---¶name: b|name=a|f: only the first document counts
          data-dir: ''|``|f: data-dir: "": is empty; using the default
          initial-cluster: ''|``|f: initial-cluster: "": is empty; using the default
          max-txn-ops: 0100|max-txn-ops=64|f: max-txn-ops: 0100: is octal
          corrupt-check-time: 60|corrupt-check-time=60ns|f: corrupt-check-time: 60: means nanoseconds
          watch-progress-notify-interval: 0|``|f: watch-progress-notify-interval: 0: cannot be used; using 10m
          watch-progress-notify-interval: 1ms|watch-progress-notify-interval=100ms|using 100ms
          grpc-keepalive-interval: -1|grpc-keepalive-interval=0|using 0s
          grpc-keepalive-timeout: 0|``|using 20s
          max-concurrent-streams: 0|``|using 4294967295
          max-request-bytes: 1073741824|max-request-bytes=268435456|using 268435456
          bcrypt-cost: 3|``|using 10
          auth-token-ttl: 0|``|using 300
          auth-token: simple,ttl=5m|``|using simple
          metrics: all|``|using basic
          enable-v2: True|``|f: enable-v2: True has no effect: there is no v2 API
          socket-options: {reuse-port: yes}|``|f: socket-reuse-port: yes has no effect
          auto-compaction-mode: revision¶auto-compaction-retention: 1s|auto-compaction-mode=revision auto-compaction-retention=1000000000|a revision for each nanosecond
          """)
  void unwiseFileStartsWithAWarning(String text, String flags, String warning) throws Exception {
    ServerConfig config = read(file(text));
    assertEquals(meaning(ofFlags(flags)), meaning(config));
    // Whether a request fits into the heap depends on the machine; see MemoryLimitTest.
    List<String> warnings =
        config.remarks().warnings().stream()
            .filter(line -> !line.contains("can exhaust the heap"))
            .toList();
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(withoutFolder(warnings).contains(warning), warnings::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          data_dir: /d|f:1: data_dir is not a setting; did you mean data-dir?
          name: a¶client-transport-security:¶  client-cert-auht: true|f:3: client-cert-auht is not a setting
          peer_transport_security: {auto-tls: true}|did you mean peer-transport-security?
          client-transport-security: {client-cert-auth: Yes}|has no effect without --cert-file
          client-cert-auth: ''|must be true or false
          discovery-config: {endpoints: [a]}|there is no discovery service
          archive-dir: /a¶archive-retention: 168|must be a duration
          max-txn-ops: 1.5|must be a whole number
          quota-backend-bytes: 1e999|must be a whole number
          quota-backend-bytes: 8GB|must be a whole number
          name: a¶ →max-txn-ops: 7|f:2: is not YAML
          name:\u00a0a¶max-txn-ops: 7|the file has the invisible character U+00A0
          data-dir: "C:\\UFFFFFFFF"|f: is not YAML
          name: {{ inventory_hostname }}|not a mapping
          client-transport-security: &a {<<: *a}|f:1: << must name other mappings
          """)
  void dangerousOrUnclearFileIsRefused(String text, String reason) throws Exception {
    Path file = file(text);
    String message = withoutFolder(assertThrows(ConfigException.class, () -> read(file)));
    assertTrue(message.contains(reason), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"#", "# "})
  void aLongCommentMayConsistOfSurrogatePairs(String start) throws Exception {
    Path file = file(start + "😀".repeat(2000) + "¶name: a");
    assertEquals(meaning(ofFlags("name=a")), meaning(read(file)));
  }

  @Test
  void anotherEncodingIsRefused() throws Exception {
    for (Charset encoding : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE)) {
      Path file = Files.write(folder.resolve("f"), "# grün\nname: a\n".getBytes(encoding));
      String message = assertThrows(ConfigException.class, () -> read(file)).toString();
      assertTrue(message.endsWith("save the file as UTF-8"), message);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void fileFromWindowsIsRead(String encoding) throws Exception {
    byte[] bytes = "\uFEFFname:\ta\r\nmax-txn-ops: 7\r\n".getBytes(Charset.forName(encoding));
    assertEquals(
        meaning(ofFlags("name=a max-txn-ops=7")),
        meaning(read(Files.write(folder.resolve("f"), bytes))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "discovery-srv= wal-dir= initial-cluster= log-level= auto-compaction-mode= config-file=",
        "client-cert-auth=False peer-client-cert-auth=0 enable-v2=F",
      })
  void flagsThatSayNothingLeaveTheDefaults(String flags) throws Exception {
    assertEquals(meaning(ofFlags("")), meaning(ofFlags(flags)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client-cert-auth=",
        "listen-client-urls=",
        "archive-dir=",
        "corrupt-check-time=5"
      })
  void flagThatMayBeAMistakeIsRefused(String flag) {
    assertThrows(ConfigException.class, () -> ofFlags(flag));
  }

  @Test
  void variableOfEtcdThatHidesTheFileIsWarnedOf() throws Exception {
    ServerConfig config =
        ServerConfig.of(
            Map.of("config-file", List.of(file("name: a¶data-dir: /d¶max-txn-ops: 1").toString())),
            Map.of("ETCD_NAME", "host", "ETCD_DATA_DIR", "/d", "METASTORE_MAX_TXN_OPS", "2"));
    assertEquals(
        "[ETCD_NAME=host overrides f: name: a, although etcd would use the file's value; remove one of them]",
        withoutFolder(config.remarks().warnings()));
  }
}
