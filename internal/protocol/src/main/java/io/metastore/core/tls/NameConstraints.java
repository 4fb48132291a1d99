package io.metastore.core.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Names for which an authority may issue certificates (RFC 5280, section 4.2.1.10). The JDK's own
 * comparison takes a common name for a host, and so would refuse users that etcd accepts.
 * Stateless.
 */
final class NameConstraints {
  static final String EXTENSION = "2.5.29.30";
  private static final int TAG_NUMBER = 0x1f;

  // Tags of the two lists, and of the kinds of names.
  private static final int PERMITTED = 0;
  private static final int EXCLUDED = 1;
  private static final int MAIL = 1;
  private static final int HOST = 2;
  private static final int SUBJECT = 4;
  private static final int URL = 6;
  private static final int ADDRESS = 7;
  private static final List<Integer> KINDS = List.of(MAIL, HOST, SUBJECT, URL, ADDRESS);

  private NameConstraints() {}

  /**
   * Returns the first name in some certificates that their authority forbids.
   *
   * @param commonHost a host for which a common name stands; null for none
   */
  static Optional<String> forbidden(
      X509Certificate authority, List<X509Certificate> below, @Nullable String commonHost)
      throws CertificateException {
    byte[] extension = authority.getExtensionValue(EXTENSION);
    if (extension == null) {
      return Optional.empty();
    }
    try {
      List<byte[]> lists = Der.parts(Der.content(extension));
      if (commonHost != null && !allows(lists, HOST, commonHost)) {
        return Optional.of(commonHost);
      }
      for (X509Certificate certificate : below) {
        for (List<?> name : names(certificate)) {
          if (name.get(0) instanceof Integer kind
              && KINDS.contains(kind)
              && name.get(1) instanceof String text
              && !allows(lists, kind, text)) {
            return Optional.of(text);
          }
        }
      }
      return Optional.empty();
    } catch (IOException | InvalidNameException | IllegalArgumentException e) {
      throw new CertificateException("a name cannot be compared with the limits of its CA", e);
    }
  }

  private static List<List<?>> names(X509Certificate certificate) throws CertificateException {
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    List<List<?>> names = new ArrayList<>(Objects.requireNonNullElse(alternatives, List.of()));
    String subject = certificate.getSubjectX500Principal().getName();
    if (!subject.isEmpty()) {
      names.add(List.of(SUBJECT, subject));
    }
    return names;
  }

  private static boolean allows(List<byte[]> lists, int kind, String name)
      throws IOException, InvalidNameException {
    for (byte[] excluded : bases(lists, EXCLUDED, kind)) {
      // A wildcard also stands for an excluded host.
      boolean wildcard =
          kind == HOST && name.contains("*") && parent(text(excluded)).equals(parent(normal(name)));
      if (wildcard || covers(excluded, kind, name)) {
        return false;
      }
    }
    List<byte[]> permitted = bases(lists, PERMITTED, kind);
    for (byte[] base : permitted) {
      if (covers(base, kind, name)) {
        return true;
      }
    }
    return permitted.isEmpty();
  }

  /** Returns the names of one kind in one of the lists. */
  private static List<byte[]> bases(List<byte[]> lists, int which, int kind) throws IOException {
    List<byte[]> bases = new ArrayList<>();
    for (byte[] list : lists) {
      for (byte[] subtree : Der.parts(list)) {
        byte[] base = Der.content(subtree);
        if ((list[0] & TAG_NUMBER) == which && base.length > 0 && (base[0] & TAG_NUMBER) == kind) {
          bases.add(Der.content(base));
        }
      }
    }
    return bases;
  }

  private static boolean covers(byte[] base, int kind, String name)
      throws IOException, InvalidNameException {
    return switch (kind) {
      case SUBJECT ->
          distinguished(new X500Principal(name)).startsWith(distinguished(new X500Principal(base)));
      case ADDRESS -> isInNetwork(InetAddress.getByName(name).getAddress(), base);
      case MAIL ->
          text(base).contains("@")
              ? text(base).equalsIgnoreCase(name)
              : isInDomain(name.substring(name.lastIndexOf('@') + 1), text(base));
      case URL -> isInDomain(host(name), text(base));
      default -> isInDomain(name, text(base));
    };
  }

  private static LdapName distinguished(X500Principal name) throws InvalidNameException {
    return new LdapName(name.getName(X500Principal.CANONICAL));
  }

  private static String host(String url) throws IOException {
    String authority = URI.create(url).getAuthority();
    if (authority == null) {
      throw new IOException(url + " has no host");
    }
    return authority.replaceAll("^.*@|:\\d*$", "");
  }

  /** A domain with a leading dot has only the names below it. */
  private static boolean isInDomain(String host, String domain) {
    String lower = normal(host);
    return domain.isEmpty()
        || lower.equals(domain)
        || lower.endsWith(domain.startsWith(".") ? domain : "." + domain);
  }

  /** A last dot makes no other host. */
  private static String normal(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  private static String parent(String host) {
    return host.replaceFirst("^[^.]*", "");
  }

  /** A network is an address, followed by a mask. */
  private static boolean isInNetwork(byte[] address, byte[] network) {
    boolean inside = network.length == 2 * address.length;
    for (int i = 0; inside && i < address.length; i++) {
      inside = ((address[i] ^ network[i]) & network[address.length + i]) == 0;
    }
    return inside;
  }

  private static String text(byte[] base) {
    return new String(base, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
  }
}
