package io.metastore.core.tls;

import io.metastore.api.TlsSource;
import io.metastore.api.host.Callbacks;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Keys and authorities that a program gives at one time. Two are equal if the program has given the
 * same objects.
 *
 * @param source null if the program's supplier has failed
 * @param problem reason of that failure
 */
record GivenKeys(@Nullable TlsSource source, String problem) {
  /** Asks for the newest keys. It never fails: a problem is reported when they are used. */
  static GivenKeys read(TlsSource source) {
    try {
      return new GivenKeys(
          source instanceof TlsSource.Changing changing
              ? Objects.requireNonNull(
                  Callbacks.get(changing.newest()), "the supplier has returned null")
              : source,
          "");
    } catch (Exception | Error e) {
      // Checked exceptions too: suppliers in other languages throw them.
      return new GivenKeys(null, e.toString());
    }
  }

  /**
   * Checks the keys.
   *
   * @throws TlsException if they cannot be used
   */
  TlsMaterial material(TrustOptions rules) throws TlsException {
    try {
      return switch (source) {
        case null -> throw new TlsException("cannot be read: " + problem);
        case TlsSource.Managers managers -> material(managers, rules);
        // The context has its own check. Ours applies only its further rules, after the handshake.
        case TlsSource.Context own ->
            material(
                own.context(), new PeerCheck(TlsMaterial.jdkCheck(List.of()), List.of(), rules));
        case TlsSource.Pem files ->
            throw new TlsException(
                "cannot be used: the supplier has returned PEM files; pass the files without a"
                    + " supplier");
        case TlsSource.Changing nested ->
            throw new TlsException(
                "cannot be used: the supplier has returned another changing source");
      };
    } catch (GeneralSecurityException | IOException e) {
      throw new TlsException("cannot be used: " + e);
    }
  }

  private static TlsMaterial material(TlsSource.Managers managers, TrustOptions rules)
      throws TlsException, GeneralSecurityException, IOException {
    if (rules.verified() == TrustOptions.Verified.BOTH) {
      if (managers.keys().filter(GivenKeys::hasKey).isEmpty()) {
        throw new TlsException("has no private key, which a member needs");
      }
      if (managers.trust().isEmpty()) {
        // With the JDK's CAs, the owner of any public certificate could act as a member.
        throw new TlsException("has no trusted CAs, which a member needs");
      }
    }
    PeerCheck check =
        new PeerCheck(
            managers.trust().isPresent() ? managers.trust().get() : TlsMaterial.jdkCheck(null),
            List.of(),
            rules);
    KeyManager keys = managers.keys().orElseGet(OwnKeys::none);
    return material(TlsMaterial.context(keys, check), check);
  }

  private static TlsMaterial material(SSLContext context, PeerCheck check) {
    return new TlsMaterial(
        new ConfinedContext(context),
        check,
        Map.of(),
        AuthorityExpiry.none(),
        Instant.MAX,
        new Flaws());
  }

  private static boolean hasKey(X509ExtendedKeyManager keys) {
    return Stream.of("RSA", "EC", "EdDSA", "RSASSA-PSS")
        .anyMatch(type -> keys.getServerAliases(type, null) != null);
  }
}
