package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.TLS;

import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.TlsParsers;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Table of the settings for TLS. {@link Settings#all} contains them. */
final class TlsSettings {
  static final Setting<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION =
      Setting.offByDefault(
          "peer-skip-client-san-verification",
          TLS,
          "Accept a member even if it connects from a host that its certificate does not name.");
  static final Setting<Duration> SELF_SIGNED_CERT_VALIDITY =
      new Setting<>(
          "self-signed-cert-validity",
          TLS,
          "years",
          "1",
          TlsParsers.years(),
          "Validity of certificates that the server makes, in years.");
  static final Setting<List<String>> CIPHER_SUITES =
      new Setting<>(
          "cipher-suites",
          TLS,
          "names",
          "",
          TlsParsers.cipherSuites(),
          "Cipher suites for TLS 1.2, separated by commas. Default: those of the Java runtime");
  static final Setting<String> TLS_MIN_VERSION =
      new Setting<>(
          "tls-min-version",
          TLS,
          "version",
          TlsParsers.TLS_1_2,
          TlsParsers.version(),
          "Lowest version of TLS: TLS1.2 or TLS1.3.");
  static final Setting<String> TLS_MAX_VERSION =
      new Setting<>(
          "tls-max-version",
          TLS,
          "version",
          "",
          TlsParsers.version(),
          "Highest version of TLS: TLS1.2 or TLS1.3. Default: TLS1.3");

  static final List<Setting<?>> ALL =
      Stream.of(
              TlsFlags.CLIENTS.all(),
              TlsFlags.PEERS.all(),
              List.of(
                  PEER_SKIP_CLIENT_SAN_VERIFICATION,
                  SELF_SIGNED_CERT_VALIDITY,
                  CIPHER_SUITES,
                  TLS_MIN_VERSION,
                  TLS_MAX_VERSION))
          .<Setting<?>>flatMap(List::stream)
          .toList();

  private TlsSettings() {}
}
