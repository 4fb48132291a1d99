package io.metastore.app.config.value;

import java.net.URI;
import java.nio.file.Path;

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

  /** Returns the host without the brackets of an IPv6 address. */
  public static String host(URI url) {
    return url.getHost().replaceAll("[\\[\\]]", "");
  }
}
