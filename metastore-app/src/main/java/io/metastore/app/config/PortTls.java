package io.metastore.app.config;

import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.TlsParsers;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.ProtocolOptions;
import io.metastore.core.tls.TlsOptions;
import io.metastore.core.tls.TrustOptions;
import io.metastore.core.tls.TrustOptions.Verified;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * TLS of the ports for one side: clients, or other members.
 *
 * @param options certificates and rules; empty if the server has no certificate
 * @param autoValidity validity of the certificate that the server makes for itself; empty if the
 *     operator gave one
 */
public record PortTls(Optional<TlsOptions> options, Optional<Duration> autoValidity) {
  /** No certificate, and so no URL with TLS. */
  public static final PortTls NONE = new PortTls(Optional.empty(), Optional.empty());

  /**
   * Resolves the settings.
   *
   * @param folder folder for a certificate that the server makes for itself
   */
  static PortTls of(Resolution found, TlsFlags flags, Path folder) throws ConfigException {
    Optional<KeyFiles> given = keys(found, flags.certificate, flags.key);
    Optional<KeyFiles> own = keys(found, flags.clientCertificate, flags.clientKey);
    boolean auto = given.isEmpty() && found.get(flags.auto);
    if (given.isEmpty() && !auto) {
      refuseChecksWithoutTls(found, flags);
      return NONE;
    }
    KeyFiles identity =
        given.orElse(new KeyFiles(folder.resolve("cert.pem"), folder.resolve("key.pem")));
    return new PortTls(
        Optional.of(
            new TlsOptions(
                Optional.of(identity), own, trust(found, flags, auto), protocols(found))),
        auto ? Optional.of(found.get(TlsSettings.SELF_SIGNED_CERT_VALIDITY)) : Optional.empty());
  }

  /** Returns the same TLS with changed rules for the other side. */
  PortTls withTrust(UnaryOperator<TrustOptions> change) {
    return new PortTls(options.map(tls -> tls.withTrust(change.apply(tls.trust()))), autoValidity);
  }

  /** Refuses settings that would protect nothing, although the operator expects that they do. */
  private static void refuseChecksWithoutTls(Resolution found, TlsFlags flags)
      throws ConfigException {
    for (Setting<?> setting : flags.checks()) {
      String text = found.value(setting).text();
      if (!text.isBlank() && !text.equals("false")) {
        throw found
            .value(setting)
            .refuse(
                "has no effect without " + flags.certificate.flag() + " and " + flags.key.flag());
      }
    }
  }

  /** Returns the files of a certificate and its key, which must be given together. */
  private static Optional<KeyFiles> keys(
      Resolution found, Setting<Optional<Path>> certificate, Setting<Optional<Path>> key)
      throws ConfigException {
    Optional<Path> certificateFile = found.get(certificate);
    Optional<Path> keyFile = found.get(key);
    if (certificateFile.isPresent() != keyFile.isPresent()) {
      Setting<?> present = certificateFile.isPresent() ? certificate : key;
      Setting<?> missing = certificateFile.isPresent() ? key : certificate;
      throw found.value(present).refuse("needs " + missing.flag() + " too");
    }
    return certificateFile.map(file -> new KeyFiles(file, keyFile.orElseThrow()));
  }

  private static TrustOptions trust(Resolution found, TlsFlags flags, boolean auto)
      throws ConfigException {
    Optional<Path> authorities = found.get(flags.authorities);
    boolean both = authorities.isPresent() || found.get(flags.required);
    for (Setting<?> setting : List.of(flags.names, flags.hosts, flags.revocations)) {
      if (!both && !found.value(setting).text().isBlank()) {
        throw found
            .value(setting)
            .refuse(
                "needs "
                    + flags.authorities.flag()
                    + ", because certificates are not checked without it");
      }
    }
    // Without a file the JDK's authorities count, which give a certificate to everybody.
    if (both
        && authorities.isEmpty()
        && found.get(flags.names).isEmpty()
        && found.get(flags.hosts).isEmpty()) {
      throw found
          .value(flags.required)
          .refuse(
              "would let in everybody who has a certificate of a public CA; list who may come in %s, or name your CA in %s"
                  .formatted(flags.hosts.flag(), flags.authorities.flag()));
    }
    Verified withoutAuthorities = auto ? Verified.NONE : Verified.SERVER;
    return new TrustOptions(
        both ? Verified.BOTH : withoutAuthorities,
        authorities,
        found.get(flags.revocations),
        found.get(flags.names),
        found.get(flags.hosts));
  }

  /** Returns the versions and cipher suites, which are the same for every port. */
  private static ProtocolOptions protocols(Resolution found) throws ConfigException {
    String min = found.get(TlsSettings.TLS_MIN_VERSION);
    String max = found.get(TlsSettings.TLS_MAX_VERSION);
    List<String> suites = found.get(TlsSettings.CIPHER_SUITES);
    boolean only13 = min.equals(TlsParsers.TLS_1_3);
    boolean only12 = max.equals(TlsParsers.TLS_1_2);
    if (only13 && only12) {
      throw found.value(TlsSettings.TLS_MAX_VERSION).refuse("is lower than the lowest version");
    }
    if (only13 && !suites.isEmpty()) {
      throw found
          .value(TlsSettings.CIPHER_SUITES)
          .refuse("has no effect on TLS 1.3, the only version that is allowed; leave it out");
    }
    List<String> versions = new ArrayList<>(ProtocolOptions.DEFAULT.versions());
    if (only13) {
      versions.remove("TLSv1.2");
    }
    if (only12) {
      versions.remove("TLSv1.3");
    }
    return new ProtocolOptions(versions, suites);
  }

  /**
   * Checks that URLs with TLS have a certificate.
   *
   * @throws ConfigException if one has none
   */
  void check(TlsFlags flags, Value setting, List<URI> urls) throws ConfigException {
    if (options.isEmpty() && urls.stream().anyMatch(Urls::isSecure)) {
      throw setting.refuse(
          "needs a certificate: set %s and %s, or %s, or use http://"
              .formatted(flags.certificate.flag(), flags.key.flag(), flags.auto.flag()));
    }
  }

  /** Returns a warning about each URL that has no TLS although there is a certificate. */
  List<String> warnings(Value setting, List<URI> urls) {
    if (options.isEmpty()) {
      return List.of();
    }
    return urls.stream()
        .filter(url -> !Urls.isSecure(url))
        .map(
            url ->
                setting.spelled()
                    + ": "
                    + url
                    + " has no TLS: the certificate and the checks are for https:// only")
        .toList();
  }
}
