package io.metastore.raft.options;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.core.message.Member;
import java.net.URI;
import java.util.Comparator;
import java.util.List;

/**
 * Conversion between peer URLs and <em>addresses</em>, which name a member's peer port in the log's
 * configuration and in the transport. An address is {@code host:port}, or the whole URL of a Unix
 * socket. Stateless.
 */
public final class PeerUrls {
  private PeerUrls() {}

  /** Returns true if a member can connect to a URL. */
  public static boolean isValid(URI url) {
    return switch (String.valueOf(url.getScheme())) {
      case "http", "https" -> HostPort.in(url).filter(target -> target.port() > 0).isPresent();
      case "unix", "unixs" -> Urls.namesFile(url);
      default -> false;
    };
  }

  /** Returns the address of a URL. */
  public static String address(URI url) {
    return Urls.isSocketFile(url) ? url.toString() : url.getAuthority();
  }

  /** Returns the address of a member with these URLs: the first one, but TCP before a file. */
  public static String address(List<URI> urls) {
    return address(urls.stream().min(Comparator.comparing(Urls::isSocketFile)).orElseThrow());
  }

  /** Returns the address of a member. */
  public static String address(Member member) {
    return address(of(member));
  }

  /** Returns the peer URLs of a member. */
  public static List<URI> of(Member member) {
    return member.getPeerURLsList().stream().map(URI::create).toList();
  }

  /** Returns a URL with an address. Its scheme does not tell whether the members use TLS. */
  public static URI url(String address) {
    return URI.create(address.contains("/") ? address : "http://" + address);
  }
}
