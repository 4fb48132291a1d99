package io.metastore.api;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Own key and trusted CAs for TLS, in the forms in which Java programs have them. Pass it to {@link
 * EmbeddedSetup#withTls} or {@link RemoteSetup#withTls}. Thread-safe.
 *
 * <p>A member needs both a key and CAs of its own. With every source, a server's certificate must
 * be valid for the host in the server's URL. No method keeps or changes a password's array.
 */
public sealed interface TlsSource {
  /**
   * Returns the key in a key store, and the CAs in a trust store. Both stores must be loaded.
   *
   * @param password password of the key
   * @throws IllegalArgumentException if the password is wrong, or if a store has no such entry
   */
  static TlsSource of(KeyStore keys, char[] password, KeyStore authorities) {
    return new Managers(Optional.of(keysIn(keys, password)), Optional.of(trustIn(authorities)));
  }

  /** Like {@link #of(KeyStore, char[], KeyStore)}, for a client that trusts the JDK's CAs. */
  static TlsSource of(KeyStore keys, char[] password) {
    return new Managers(Optional.of(keysIn(keys, password)), Optional.empty());
  }

  /**
   * Returns the managers of two initialized factories.
   *
   * @throws IllegalArgumentException if a factory has no extended X.509 manager
   */
  static TlsSource of(KeyManagerFactory keys, TrustManagerFactory trust) {
    return new Managers(
        Optional.of(first(keys.getKeyManagers(), X509ExtendedKeyManager.class)),
        Optional.of(first(trust.getTrustManagers(), X509ExtendedTrustManager.class)));
  }

  /**
   * Returns the keys and CAs of a context.
   *
   * @throws IllegalArgumentException if the context is not initialized
   */
  static TlsSource of(SSLContext context) {
    return new Context(context);
  }

  /** Like {@link #of(KeyStore, char[], KeyStore)}, for a client without a certificate. */
  static TlsSource trusting(KeyStore authorities) {
    return new Managers(Optional.empty(), Optional.of(trustIn(authorities)));
  }

  /** Like {@link #ofPem(Path, Path, Path)}, for a client without a certificate. */
  static TlsSource trustingPem(Path authorities) {
    return ofPem(Path.of(""), Path.of(""), authorities);
  }

  /** Returns PEM files whose key has no password. When they change, new connections use them. */
  static TlsSource ofPem(Path certificate, Path key, Path authorities) {
    return new Pem(certificate, key, "", Optional.of(authorities));
  }

  /** Like {@link #ofPem(Path, Path, Path)}, for a client that trusts the JDK's CAs. */
  static TlsSource ofPem(Path certificate, Path key) {
    return new Pem(certificate, key, "", Optional.empty());
  }

  /**
   * Returns PEM files whose key may be encrypted, as PKCS#8. When the files change, new connections
   * use them.
   */
  static TlsSource ofPem(Path certificate, Path key, char[] password, Path authorities) {
    return new Pem(certificate, key, new String(password), Optional.of(authorities));
  }

  /** Like {@link #ofPem(Path, Path, char[], Path)}, for a client that trusts the JDK's CAs. */
  static TlsSource ofPem(Path certificate, Path key, char[] password) {
    return new Pem(certificate, key, new String(password), Optional.empty());
  }

  /**
   * Returns a source that the program can replace while the store is open. New connections use the
   * newest source, and open connections continue. If the supplier throws or its source cannot be
   * used, the store logs that and keeps the former source.
   *
   * @param newest is called once a second, by the store's threads. It returns the same object until
   *     the keys change. That object comes from {@code of} or {@link #trusting}
   */
  static TlsSource changing(Supplier<TlsSource> newest) {
    return new Changing(newest);
  }

  private static X509ExtendedKeyManager keysIn(KeyStore store, char[] password) {
    try {
      boolean hasKey = false;
      for (String alias : Collections.list(store.aliases())) {
        hasKey |= store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class);
      }
      if (!hasKey) {
        throw new IllegalArgumentException("the key store has no private key");
      }
      // Unlike PKIX, this factory decrypts the keys at once, and so notices a wrong password.
      KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
      factory.init(store, password);
      return first(factory.getKeyManagers(), X509ExtendedKeyManager.class);
    } catch (UnrecoverableKeyException e) {
      throw new IllegalArgumentException("the password of the key in the key store is wrong", e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the key store cannot be used: " + e.getMessage(), e);
    }
  }

  private static X509ExtendedTrustManager trustIn(KeyStore store) {
    try {
      if (store.size() == 0) {
        throw new IllegalArgumentException("the trust store has no certificate");
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return first(factory.getTrustManagers(), X509ExtendedTrustManager.class);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the trust store cannot be used: " + e.getMessage(), e);
    }
  }

  private static <T> T first(Object[] managers, Class<T> type) {
    return Arrays.stream(managers)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("the factory has no " + type.getName()));
  }

  /**
   * Managers of the JDK.
   *
   * @param keys empty for a client without a certificate
   * @param trust empty for a client that trusts the JDK's CAs
   */
  record Managers(Optional<X509ExtendedKeyManager> keys, Optional<X509ExtendedTrustManager> trust)
      implements TlsSource {
    /** Checks that no component is null. */
    public Managers {
      requireNonNull(keys, "keys");
      requireNonNull(trust, "trust");
    }
  }

  /**
   * Context of the program.
   *
   * @param context an initialized context
   */
  record Context(SSLContext context) implements TlsSource {
    /** Checks that the context is initialized. */
    public Context {
      try {
        var _ = context.getSocketFactory();
      } catch (IllegalStateException e) {
        throw new IllegalArgumentException("the SSLContext is not initialized", e);
      }
    }
  }

  /**
   * PEM files.
   *
   * @param certificate file with the certificate and the chain of its CAs
   * @param key file with the private key. Both paths are empty for a client without a certificate
   * @param password password of the key, which {@link #toString()} leaves out
   * @param authorities file with the trusted CAs; empty for a client that trusts the JDK's CAs
   */
  record Pem(Path certificate, Path key, String password, Optional<Path> authorities)
      implements TlsSource {
    /** Checks that no component is null. */
    public Pem {
      requireNonNull(certificate, "certificate");
      requireNonNull(key, "key");
      requireNonNull(password, "password");
      requireNonNull(authorities, "authorities");
    }

    /** Returns false for a client without a certificate. */
    public boolean hasKey() {
      return !certificate.toString().isEmpty() || !key.toString().isEmpty();
    }

    @Override
    public String toString() {
      return "Pem[" + certificate + ", " + key + ", " + authorities + "]";
    }
  }

  /**
   * Source that the program replaces.
   *
   * @param newest see {@link #changing}
   */
  record Changing(Supplier<TlsSource> newest) implements TlsSource {
    /** Checks that the supplier is not null. */
    public Changing {
      requireNonNull(newest, "newest");
    }
  }
}
