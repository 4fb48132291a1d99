package io.metastore.api.net;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Meaning of the schemes of URLs: {@code http} and {@code https} name a host and a port, {@code
 * unix} and {@code unixs} the file of a Unix socket. The two that end in {@code s} use TLS.
 */
public final class Urls {
  private Urls() {}

  /** Returns true if connections to a URL use TLS. */
  public static boolean isSecure(URI url) {
    return url.getScheme().endsWith("s");
  }

  /** Returns true if a URL names the file of a Unix socket. */
  public static boolean isSocketFile(URI url) {
    return url.getScheme().startsWith("unix");
  }

  /**
   * Returns the file of a Unix socket. As in etcd, {@code unix:///run/a} is an absolute path and
   * {@code unix://a} a file in the current directory.
   */
  public static Path socketFile(URI url) {
    String host = url.getAuthority() == null ? "" : url.getAuthority();
    return Path.of(host + url.getPath());
  }

  /** Returns true if the URL of a Unix socket has a file. */
  public static boolean namesFile(URI url) {
    return !url.isOpaque() && !socketFile(url).toString().isEmpty();
  }

  /** Returns the host without the brackets of an IPv6 address. */
  public static String host(URI url) {
    return HostPort.of(url).host();
  }

  /** Returns true if a URL stands for all addresses of a machine. */
  public static boolean isWildcard(URI url) {
    return !isSocketFile(url) && HostPort.of(url).isWildcard();
  }

  /** Returns true if two URLs have the same scheme, and lead to the same file or port. */
  public static boolean areSame(URI one, URI other, Resolver resolver) {
    if (!one.getScheme().equals(other.getScheme())) {
      return false;
    }
    return isSocketFile(one)
        ? isSameFile(one, other)
        : HostPort.of(one).isSameAs(HostPort.of(other), resolver);
  }

  /** Returns true if the URLs of two Unix sockets have the same path. */
  public static boolean isSameFile(URI one, URI other) {
    return socketFile(one)
        .toAbsolutePath()
        .normalize()
        .equals(socketFile(other).toAbsolutePath().normalize());
  }

  /** Returns true if each URL of either list has one in the other list that it matches. */
  public static boolean match(List<URI> some, List<URI> others, BiPredicate<URI, URI> matches) {
    return some.stream()
            .allMatch(one -> others.stream().anyMatch(other -> matches.test(one, other)))
        && others.stream()
            .allMatch(other -> some.stream().anyMatch(one -> matches.test(one, other)));
  }
}
