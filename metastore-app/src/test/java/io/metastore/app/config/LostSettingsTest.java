package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.raft.directory.DataDirectory;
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

/** Tests of settings that the operator has meant to give, and that would have no effect. */
final class LostSettingsTest {
  private static final String TLS =
      "--listen-client-urls=https://127.0.0.1:1 --cert-file=/c --key-file=/k ";
  private static final String PEER_TLS =
      "--listen-peer-urls=https://127.0.0.1:2 --peer-cert-file=/c --peer-key-file=/k ";

  @TempDir private Path folder;

  /** Takes flags and variables, with spaces between them. */
  private static ServerConfig config(Dialect dialect, String words) throws ConfigException {
    Map<String, List<String>> flags = new HashMap<>();
    Map<String, String> environment = new HashMap<>();
    for (String word : words.split(" ", -1)) {
      String[] parts = word.split("=", 2);
      if (word.startsWith("--")) {
        flags.put(parts[0].substring(2), List.of(parts[1]));
      } else {
        environment.put(parts[0], parts[1]);
      }
    }
    return ServerConfig.of(flags, environment, dialect);
  }

  private static String refusal(Dialect dialect, String words) {
    return String.valueOf(
        assertThrows(ConfigException.class, () -> config(dialect, words)).getMessage());
  }

  @ParameterizedTest
  @CsvSource({
    "DATADIR,DATA_DIR",
    "ARCHIV_DIR,ARCHIVE_DIR",
    "CONFIGFILE,CONFIG_FILE",
    "CLIENT_CERTS_AUTH,CLIENT_CERT_AUTH"
  })
  void aMisspeltVariableIsRefused(String typed, String meant) {
    assertEquals(
        "METASTORE_%s is not a setting; write METASTORE_%s, or remove the variable"
            .formatted(typed, meant),
        refusal(Dialect.METASTORE, "METASTORE_" + typed + "=/x"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "METASTORE_DATADIR=/x --data-dir=/y",
        "METASTORE_LOG_LEVLE=info",
        "METASTORE_CERTS=/certs METASTORE_CORES=2",
        "METASTORE_JAVA_ROOT=/x METASTORE_WORD=x METASTORE_LINE=x METASTORE_CALLERS_LC_ALL=C",
        "METASTORE_JAVA_OPTS=-Xmx1g METASTORE_HOME=/x METASTORE_IMAGE=x METASTORE_CONTEXT=x",
        "METASTORE_PORT=tcp://10.0.0.1:2379 METASTORE_SERVICE_HOST=10.0.0.1",
        "METASTORE_DATA_DIR= ETCD_SNAPSHOTS_DIR=/snapshots",
        "--trusted-ca-file="
      })
  void harmlessWordsPass(String words) throws Exception {
    assertEquals("default", config(Dialect.METASTORE, words).member().name());
  }

  @ParameterizedTest
  @ValueSource(strings = {"data-dir", "config-file", "initial-cluster", "trusted-ca-file"})
  void anEmptyFlagIsRefused(String flag) {
    assertEquals(
        "--" + flag + "=\"\": is empty; give it a value, or leave it out",
        refusal(Dialect.METASTORE, TLS + "--" + flag + "="));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--trusted-ca-file=/ca", "ETCD_CLIENT_CERT_AUTH=true"})
  void aCheckThatEtcdsFileReplacesIsRefused(String check) throws Exception {
    String settings = TLS.replace("--", "").replace(" ", "\n").replace("=", ": ");
    Path file = Files.writeString(folder.resolve("etcd.yaml"), settings);
    String words = "--config-file=" + file + " " + check;
    assertTrue(refusal(Dialect.ETCD, words).contains("would check nobody"));

    Files.writeString(file, settings + "trusted-ca-file: /ca\nclient-cert-auth: true\n");
    assertTrue(config(Dialect.ETCD, words).service().tls().clients().identifiesUsers());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"--trusted-ca-file=", "ETCD_TRUSTED_CAFILE=/ca", "METASTORE_CLIENT_CERT_AUTH="})
  void aMemberDropsItsDemandForCertificatesOnlyOnPurpose(String slip) throws Exception {
    Metastore.embedded(folder).withStorage("memory").open().close();
    long cluster = DataDirectory.owner(folder).orElseThrow().clusterId();
    String words = TLS + "--data-dir=" + folder + " ";
    CertificateNote.update(config(Dialect.METASTORE, words + "--trusted-ca-file=/ca"), cluster);

    assertTrue(refusal(Dialect.METASTORE, words + slip).contains("has demanded certificates"));
    CertificateNote.update(config(Dialect.METASTORE, words + "--client-cert-auth=false"), cluster);
    assertEquals(folder, config(Dialect.METASTORE, words + slip).member().dataDirectory());
  }

  @Test
  void aMemberWithDataStillStarts() throws Exception {
    Metastore.embedded(folder).withStorage("memory").open().close();
    String words = "--data-dir=" + folder + " --initial-cluster= METASTORE_ARCHIV_DIR=/x";
    assertEquals(folder, config(Dialect.METASTORE, words).member().dataDirectory());
  }

  @ParameterizedTest
  @CsvSource({"'',client-", "peer-,peer-"})
  void publicAuthoritiesLetNobodyIn(String side, String checks) throws Exception {
    String words = TLS + PEER_TLS + "--" + side + "client-cert-auth=true";
    String refusal = refusal(Dialect.METASTORE, words);
    assertTrue(refusal.endsWith("name your CA in --" + side + "trusted-ca-file"), refusal);
    String named = words + " --" + checks + "cert-allowed-hostname=app.example.org";
    assertEquals("default", config(Dialect.METASTORE, named).member().name());
  }
}
