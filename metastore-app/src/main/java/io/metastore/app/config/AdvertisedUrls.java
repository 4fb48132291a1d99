package io.metastore.app.config;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;

/**
 * URLs that a member gives to clients or to other members.
 *
 * @param given true if the operator named them; otherwise they follow from the listen URLs
 * @param listen URLs on which the member listens for the same side
 */
record AdvertisedUrls(Setting<List<URI>> setting, List<URI> urls, boolean given, List<URI> listen) {
  /** Returns the URLs of a setting, or else the listen URLs with an address for each wildcard. */
  static AdvertisedUrls of(Resolution found, Setting<List<URI>> setting, List<URI> listen)
      throws ConfigException {
    boolean given = found.present(setting);
    List<URI> urls =
        given
            ? PortChoice.advertised(found.get(setting), listen)
            : listen.stream().map(AdvertisedUrls::reachable).toList();
    return new AdvertisedUrls(setting, urls.stream().distinct().toList(), given, listen);
  }

  private static URI reachable(URI url) {
    return Urls.isWildcard(url)
        ? new HostPort(Hosts.ofThisMachine().getHostAddress(), HostPort.of(url).port())
            .url(url.getScheme())
        : url;
  }

  /** Returns the same with the URLs that the initial cluster has for this member. */
  AdvertisedUrls listedAs(List<URI> listed) {
    return new AdvertisedUrls(setting, listed, true, listen);
  }

  /** Returns a warning if a URL is a wildcard, or was chosen for one. */
  List<String> warnings() {
    if (urls.stream().anyMatch(Urls::isWildcard)) {
      return List.of(
          ("%s: other machines cannot connect to a wildcard address; name an address that"
                  + " they can reach")
              .formatted(setting.flag() + "=" + this));
    }
    return !given && listen.stream().anyMatch(Urls::isWildcard)
        ? List.of(
            ("%s is not set, so the member advertises %s; set the flag if others reach the"
                    + " member at another address")
                .formatted(setting.flag(), this))
        : List.of();
  }

  /** Returns the URLs as in a flag. */
  @Override
  public String toString() {
    return urls.stream().map(URI::toString).collect(Collectors.joining(","));
  }
}
