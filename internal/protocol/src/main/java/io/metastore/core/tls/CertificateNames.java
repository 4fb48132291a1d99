package io.metastore.core.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import javax.naming.InvalidNameException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * Names that a certificate is valid for. The rules are Go's, and so those of etcd: a host is only
 * compared with the subject alternative names, never with the common name.
 */
public final class CertificateNames {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  private CertificateNames() {}

  /** Returns the common name of the subject; empty if there is none. */
  public static Optional<String> commonName(X509Certificate certificate) {
    Optional<String> found = Optional.empty();
    try {
      // The list begins with the first name in the certificate. The last common name counts.
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        NamingEnumeration<? extends Attribute> attributes = part.toAttributes().getAll();
        while (attributes.hasMore()) {
          Attribute attribute = attributes.next();
          if (attribute.getID().equalsIgnoreCase("CN") && attribute.get() instanceof String name) {
            found = Optional.of(name);
          }
        }
      }
    } catch (InvalidNameException e) {
      throw new IllegalStateException("the JDK wrote a name that it cannot read", e);
    } catch (NamingException e) {
      throw new IllegalStateException("a name in memory cannot be read", e);
    }
    return found.filter(name -> !name.isEmpty());
  }

  /** Returns true if a certificate is valid for a host name or an IP address. */
  public static boolean matches(X509Certificate certificate, String host) {
    boolean isAddress = isAddress(host);
    for (List<?> name : alternativeNames(certificate)) {
      if (name.get(1) instanceof String text) {
        boolean matches =
            switch ((Integer) name.get(0)) {
              case DNS_NAME -> !isAddress && matches(text, host);
              case IP_ADDRESS -> isAddress && address(text).equals(address(host));
              default -> false;
            };
        if (matches) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns true if a certificate is valid for the host with an address, or for none in particular.
   * Looks up names unless the certificate has the address, and so may block.
   */
  public static boolean isFrom(X509Certificate certificate, InetAddress address) {
    return namesNoHost(certificate)
        || matches(certificate, address.getHostAddress())
        || matches(certificate, address.getCanonicalHostName())
        || hostNames(certificate).anyMatch(host -> isAt(host, address));
  }

  /** Returns true if no subject alternative name is a host name or an IP address. */
  static boolean namesNoHost(X509Certificate certificate) {
    return StreamSupport.stream(alternativeNames(certificate).spliterator(), false)
        .noneMatch(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS));
  }

  /**
   * Returns the host for which a server's certificate stands without an alternative name. That is
   * the called one, because the JDK finds a host in many spellings of a common name.
   *
   * @param host the host that was called; null if it is unknown
   */
  static Optional<String> commonHost(X509Certificate server, @Nullable String host) {
    if (host == null) {
      return hostNames(server).findAny().isPresent() ? Optional.empty() : commonName(server);
    }
    return isAddress(host) || matches(server, host) ? Optional.empty() : Optional.of(host);
  }

  private static Stream<String> hostNames(X509Certificate certificate) {
    return StreamSupport.stream(alternativeNames(certificate).spliterator(), false)
        .filter(name -> name.get(0).equals(DNS_NAME))
        .map(name -> String.valueOf(name.get(1)));
  }

  private static boolean isAt(String host, InetAddress address) {
    try {
      return List.of(InetAddress.getAllByName(host)).contains(address);
    } catch (UnknownHostException e) {
      return false; // also for a name with a wildcard
    }
  }

  /** Returns true for an IP address, false for a host name. */
  static boolean isAddress(String host) {
    return ADDRESS.matcher(host).matches();
  }

  private static Iterable<List<?>> alternativeNames(X509Certificate certificate) {
    try {
      var names = certificate.getSubjectAlternativeNames();
      return names == null ? List.of() : names;
    } catch (CertificateParsingException e) {
      return List.of(); // a certificate with damaged names is valid for none
    }
  }

  /** Compares names without case. A leading {@code *} stands for one label. */
  private static boolean matches(String pattern, String host) {
    String expected = lowerCase(pattern);
    String given = lowerCase(host);
    int dot = given.indexOf('.');
    return expected.startsWith("*.")
        ? dot > 0 && given.substring(dot).equals(expected.substring(1))
        : given.equals(expected);
  }

  private static String lowerCase(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  private static Optional<InetAddress> address(String text) {
    try {
      // No name is looked up, because the text is an address.
      return Optional.of(InetAddress.getByName(text));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
