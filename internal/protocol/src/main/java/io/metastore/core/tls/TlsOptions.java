package io.metastore.core.tls;

import io.metastore.api.TlsSource;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * TLS settings of a port, of a client, or of a member that is both to its peers.
 *
 * @param identity certificate of this process; empty for a client without one
 * @param clientIdentity certificate that this process uses as a client; empty for {@code identity}
 * @param trust rules for the certificate of the other side
 * @param protocols versions and cipher suites
 * @param source keys and authorities that a program gives, instead of those in files
 */
public record TlsOptions(
    Optional<KeyFiles> identity,
    Optional<KeyFiles> clientIdentity,
    TrustOptions trust,
    ProtocolOptions protocols,
    Optional<TlsSource> source) {

  /** Creates options with files. */
  public TlsOptions(
      Optional<KeyFiles> identity,
      Optional<KeyFiles> clientIdentity,
      TrustOptions trust,
      ProtocolOptions protocols) {
    this(identity, clientIdentity, trust, protocols, Optional.empty());
  }

  /** Returns options with a program's keys and authorities, and the usual protocols. */
  public static TlsOptions of(TlsSource source, TrustOptions.Verified verified) {
    if (source instanceof TlsSource.Pem pem) {
      Optional<String> password = Optional.of(pem.password()).filter(text -> !text.isEmpty());
      return new TlsOptions(
          pem.hasKey()
              ? Optional.of(new KeyFiles(pem.certificate(), pem.key(), password))
              : Optional.empty(),
          Optional.empty(),
          new TrustOptions(verified, pem.authorities(), Optional.empty(), List.of(), List.of()),
          ProtocolOptions.DEFAULT);
    }
    return new TlsOptions(
        Optional.empty(),
        Optional.empty(),
        TrustOptions.of(verified),
        ProtocolOptions.DEFAULT,
        Optional.of(source));
  }

  /** Returns options with one certificate for both roles and the usual protocols. */
  public static TlsOptions of(KeyFiles identity, TrustOptions trust) {
    return new TlsOptions(Optional.of(identity), Optional.empty(), trust, ProtocolOptions.DEFAULT);
  }

  /** Returns options of a client with the usual protocols. */
  public static TlsOptions ofClient(ClientTls.Files files) {
    TrustOptions trust =
        new TrustOptions(
            TrustOptions.Verified.SERVER,
            files.authorities(),
            Optional.empty(),
            List.of(),
            List.of());
    return new TlsOptions(files.identity(), Optional.empty(), trust, ProtocolOptions.DEFAULT);
  }

  /** Returns the same options with other rules for the other side. */
  public TlsOptions withTrust(TrustOptions rules) {
    return new TlsOptions(identity, clientIdentity, rules, protocols, source);
  }

  /** Returns all files, each once. */
  Set<Path> files() {
    Set<Path> files = new LinkedHashSet<>();
    for (Optional<KeyFiles> keys : List.of(identity, clientIdentity)) {
      keys.ifPresent(
          pair -> {
            files.add(pair.certificate());
            files.add(pair.key());
          });
    }
    trust.authorities().ifPresent(files::add);
    trust.revocations().ifPresent(files::add);
    return files;
  }
}
