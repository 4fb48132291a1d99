package io.metastore.app.cli;

import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyFactorySpi;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provider of the costly primitives of TLS in native code (ADR 38). The JDK's own are slow until C2
 * has compiled them. It offers a few services of the Amazon Corretto Crypto Provider. The JDK takes
 * its own for all others, and for each key that the library refuses.
 */
final class NativeCrypto extends Provider {
  private static final long serialVersionUID = 1L;

  private static final Logger LOG = LoggerFactory.getLogger(NativeCrypto.class);

  private static final String LIBRARY = "com.amazon.corretto.crypto.provider.";

  /** Digests, random numbers and the parsers of certificates and public keys stay the JDK's. */
  private static final Pattern SERVICES =
      Pattern.compile(
          "Cipher AES/GCM/NoPadding|KeyPairGenerator EC|KeyAgreement ECDH"
              + "|Signature (RSASSA-PSS|SHA(256|384|512)with(RSA|ECDSA))");

  private NativeCrypto() {
    super("MetaStore", "1", "AES-GCM, RSA and elliptic curves in native code");
  }

  /**
   * Puts the provider before all others of this JVM, or logs why it cannot. Only for a process that
   * is a server: the providers of a program that embeds a member are that program's.
   */
  static void install() {
    // The library is then looked up in the runtime's lib/, not unpacked into a temporary folder.
    System.setProperty(LIBRARY + "useExternalLib", "true");
    try {
      // By name, because only the distribution has the jar.
      Class<?> type = Class.forName(LIBRARY + "AmazonCorrettoCryptoProvider");
      Provider library = (Provider) type.getField("INSTANCE").get(null);
      if (type.getMethod("getLoadingError").invoke(library) instanceof Throwable error) {
        logAbsence(reason(error));
        return;
      }
      NativeCrypto chosen = new NativeCrypto();
      for (Service service : library.getServices()) {
        if (SERVICES.matcher(service.getType() + " " + service.getAlgorithm()).matches()) {
          chosen.putService(new Borrowed(chosen, service));
        }
      }
      chosen.putService(new RsaKeys(chosen, library));
      Security.insertProviderAt(chosen, 1);
    } catch (ReflectiveOperationException | LinkageError e) {
      logAbsence(e);
    }
  }

  /** The library hides the error of the system's loader below two exceptions of its own. */
  private static Throwable reason(Throwable error) {
    if (error.getSuppressed().length > 0) {
      return error.getSuppressed()[0];
    }
    Throwable cause = error.getCause();
    return cause == null ? error : reason(cause);
  }

  private static void logAbsence(Throwable reason) {
    LOG.atInfo()
        .addKeyValue("because", reason.toString())
        .log("no native library for cryptography, so TLS is slower in the first minutes");
  }

  /** Service of the library under the name of this provider. */
  private static final class Borrowed extends Service {
    private final Service original;

    Borrowed(Provider owner, Service original) {
      super(
          owner,
          original.getType(),
          original.getAlgorithm(),
          original.getClassName(),
          List.of(),
          null);
      this.original = original;
    }

    /** Fails if the library's self-tests have failed. The JDK then takes the next provider. */
    @Override
    public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
      return original.newInstance(parameter);
    }

    @Override
    public boolean supportsParameter(Object parameter) {
      return original.supportsParameter(parameter);
    }
  }

  /**
   * Reader of RSA keys that leaves private ones in native memory. The library would otherwise check
   * and prepare the key for each signature, which doubles its time.
   */
  private static final class RsaKeys extends Service {
    private final Provider library;

    RsaKeys(Provider owner, Provider library) {
      super(owner, "KeyFactory", "RSA", RsaKeys.class.getName(), List.of(), null);
      this.library = library;
    }

    @Override
    public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
      KeyFactory secrets = KeyFactory.getInstance("RSA", library);
      KeyFactory jdk;
      try {
        jdk = KeyFactory.getInstance("RSA", "SunRsaSign");
      } catch (NoSuchProviderException e) {
        throw new NoSuchAlgorithmException(e);
      }
      return new KeyFactorySpi() {
        @Override
        protected PrivateKey engineGeneratePrivate(KeySpec spec) throws InvalidKeySpecException {
          return secrets.generatePrivate(spec);
        }

        @Override
        protected PublicKey engineGeneratePublic(KeySpec spec) throws InvalidKeySpecException {
          return jdk.generatePublic(spec);
        }

        @Override
        protected <T extends KeySpec> T engineGetKeySpec(Key key, Class<T> type)
            throws InvalidKeySpecException {
          return jdk.getKeySpec(key, type);
        }

        @Override
        protected Key engineTranslateKey(Key key) throws InvalidKeyException {
          return jdk.translateKey(key);
        }
      };
    }
  }
}
