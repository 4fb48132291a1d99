package io.metastore.app.config.value;

import io.metastore.api.net.HostPort;
import io.metastore.api.net.Urls;
import io.metastore.app.config.value.Setting.Parser;
import io.metastore.app.config.value.Setting.Refusal;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Parser of comma-separated URLs.
 *
 * @param portMin smallest port: 0 if it may be any free port
 */
public record UrlParser(int portMin) implements Parser<List<URI>> {
  private static final String EXAMPLE = "http://127.0.0.1:2379";
  private static final int PORT_MAX = 65_535;
  private static final List<String> SCHEMES = List.of("http", "https", "unix", "unixs");

  /** Parser of the URLs that this member listens on or advertises. */
  public static final UrlParser OWN = new UrlParser(0);

  private static final UrlParser MEMBER = new UrlParser(1);

  @Override
  public List<URI> parse(String text) throws Refusal {
    List<URI> urls = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      urls.add(url(part.strip()));
    }
    return List.copyOf(urls);
  }

  private URI url(String text) throws Refusal {
    // A scheme has no case.
    int colon = Math.max(0, text.indexOf(':'));
    URI url;
    try {
      url = new URI(text.substring(0, colon).toLowerCase(Locale.ROOT) + text.substring(colon));
    } catch (URISyntaxException e) {
      throw new Refusal("must be URLs like " + EXAMPLE + ", separated by commas");
    }
    if (url.getScheme() == null) {
      throw new Refusal("must be URLs like " + EXAMPLE + ", separated by commas");
    }
    if (!SCHEMES.contains(url.getScheme())) {
      String allowed =
          SCHEMES.stream().map(scheme -> scheme + "://").collect(Collectors.joining(" or "));
      throw new Refusal("must be URLs that begin with " + allowed + ", separated by commas");
    }
    if (Urls.isSocketFile(url)) {
      if (!Urls.namesFile(url)) {
        throw new Refusal("must name a file, as in unix:///run/metastore.sock");
      }
      return url;
    }
    if (HostPort.in(url).filter(address -> address.port() >= portMin).isEmpty()) {
      throw new Refusal(
          "must name a host and a port from " + portMin + " to " + PORT_MAX + ", as in " + EXAMPLE);
    }
    boolean bare = url.getRawPath().isEmpty() || url.getRawPath().equals("/");
    if (!bare || url.getRawQuery() != null || url.getRawUserInfo() != null) {
      throw new Refusal("must end after the port, as in " + EXAMPLE);
    }
    return URI.create(url.getScheme() + "://" + url.getRawAuthority());
  }

  /** Returns a parser of {@code name=url,name=url}. A name with several URLs is repeated. */
  public static Parser<Map<String, List<URI>>> members() {
    return text -> {
      Map<String, List<URI>> members = new LinkedHashMap<>();
      for (String part : text.split(",", -1)) {
        int equals = part.indexOf('=');
        if (equals < 1) {
          throw new Refusal("must be a list like a=http://10.0.0.1:2380,b=http://10.0.0.2:2380");
        }
        members
            .computeIfAbsent(part.substring(0, equals).strip(), name -> new ArrayList<>())
            .add(MEMBER.url(part.substring(equals + 1).strip()));
      }
      return Map.copyOf(members);
    };
  }
}
