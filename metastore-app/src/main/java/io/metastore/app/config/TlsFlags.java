package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.TLS;

import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.TlsParsers;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Settings of the certificates for one side: clients, or other members. The two have the same
 * meaning and etcd's names.
 */
final class TlsFlags {
  /** Certificates for clients, and for who reads the metrics. */
  static final TlsFlags CLIENTS = new TlsFlags("", "client-", "clients");

  /** Certificates for other members. */
  static final TlsFlags PEERS = new TlsFlags("peer-", "peer-", "members");

  final Setting<Optional<Path>> certificate;
  final Setting<Optional<Path>> key;
  final Setting<Optional<Path>> authorities;
  final Setting<Boolean> required;
  final Setting<Optional<Path>> revocations;
  final Setting<List<String>> names;
  final Setting<List<String>> hosts;
  final Setting<Optional<Path>> clientCertificate;
  final Setting<Optional<Path>> clientKey;
  final Setting<Boolean> auto;

  /**
   * Creates the settings.
   *
   * @param prefix begin of their names
   * @param checks begin of the names of further checks
   * @param others who is at the other end, for the help page
   */
  private TlsFlags(String prefix, String checks, String others) {
    certificate =
        file(prefix + "cert-file", "Certificate of this server for " + others + ", for https://.");
    key = file(prefix + "key-file", "Private key of the certificate, without a password.");
    authorities =
        file(
            prefix + "trusted-ca-file",
            "Authorities that issue certificates for %s. With it, %s need a certificate."
                .formatted(others, others));
    required =
        Setting.offByDefault(
            prefix + "client-cert-auth",
            TLS,
            prefix.isEmpty()
                ? "Clients need a certificate; its common name is the user of a client without a"
                    + " token."
                : "Members need a certificate to connect to this one.");
    revocations = file(checks + "crl-file", "List of revoked certificates of " + others + ".");
    names =
        names(
            checks + "cert-allowed-cn",
            "Common names that certificates of " + others + " may have.");
    hosts =
        names(
            checks + "cert-allowed-hostname",
            "Host names or IP addresses. Certificates of "
                + others
                + " must be valid for one of them.");
    clientCertificate =
        file(
            prefix + "client-cert-file",
            "Certificate of this server as a client. Default: " + certificate.flag());
    clientKey =
        file(prefix + "client-key-file", "Private key for " + clientCertificate.flag() + ".");
    auto =
        Setting.offByDefault(
            prefix + "auto-tls",
            TLS,
            "Without %s, make a certificate. Connections are encrypted, but %s cannot verify the server."
                .formatted(certificate.flag(), others));
  }

  /** Returns all settings, in the order of the help page. */
  List<Setting<?>> all() {
    return List.of(
        certificate,
        key,
        authorities,
        required,
        revocations,
        names,
        hosts,
        clientCertificate,
        clientKey,
        auto);
  }

  /** Returns the settings that have no effect without a certificate. */
  List<Setting<?>> checks() {
    return List.of(required, authorities, revocations, names, hosts);
  }

  private static Setting<Optional<Path>> file(String name, String help) {
    return new Setting<>(name, TLS, "path", "", TlsParsers.file(), help);
  }

  private static Setting<List<String>> names(String name, String help) {
    return new Setting<>(name, TLS, "names", "", TlsParsers.names(), help);
  }
}
