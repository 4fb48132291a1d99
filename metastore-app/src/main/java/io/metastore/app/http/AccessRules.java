package io.metastore.app.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Filter of requests that a browser sends for a page of another origin. Thread-safe.
 *
 * <p>Any page may tell a browser to call any server that its user can reach, for example one on the
 * user's own machine. The browser names the host that it believes to call, and the origin of the
 * page:
 *
 * <ul>
 *   <li>A page can make its own host's name point to this server (DNS rebinding), so requests for
 *       unknown hosts are refused. With TLS this is not possible, because the certificate would not
 *       fit.
 *   <li>A browser shows a response to a page only if this server allows the page's origin. But it
 *       sends forms and opens WebSockets without asking, so those of other origins are refused
 *       here. etcd refuses only the WebSockets.
 * </ul>
 *
 * <p>Source: etcd {@code embed/serve.go}, accessController.
 */
public final class AccessRules implements Endpoint {
  /** Stands for all hosts or origins. */
  public static final String ANY = "*";

  private static final Set<String> READS = Set.of("GET", "HEAD");

  private final Endpoint next;
  private final Set<String> hosts;
  private final Set<String> origins;

  /**
   * Creates a filter.
   *
   * @param hosts names and addresses by which clients may call this server without TLS
   * @param origins origins of pages that may read responses, such as {@code https://example.org}
   * @param next answers the permitted requests
   */
  public AccessRules(Set<String> hosts, Set<String> origins, Endpoint next) {
    this.hosts = lowerCase(hosts);
    this.origins = lowerCase(origins);
    this.next = next;
  }

  private static Set<String> lowerCase(Set<String> names) {
    return names.stream()
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toUnmodifiableSet());
  }

  private static boolean permits(Set<String> names, String name) {
    return names.isEmpty() || names.contains(ANY) || names.contains(name.toLowerCase(Locale.ROOT));
  }

  @Override
  public void serve(HttpExchange exchange) {
    HttpCall call = exchange.call();
    String host = hostname(call.header(HttpHeaderNames.HOST));
    if (call.client().tls().isEmpty() && !permits(hosts, host)) {
      exchange.reply(
          HttpReply.text(
              421,
              "the host of this request, \""
                  + host
                  + "\", is not in --host-whitelist of the server; add it there, or use TLS"));
      return;
    }
    String origin = call.header(HttpHeaderNames.ORIGIN);
    boolean permitted = permits(origins, origin);
    if (permitted) {
      boolean any = permits(origins, ANY);
      exchange.addHeader(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, any ? ANY : origin);
      exchange.addHeader(
          HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE");
      exchange.addHeader(
          HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization, *");
      // Such as ETag. The star means all headers, because no page may send the user's secrets.
      exchange.addHeader(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, ANY);
    }
    if (call.method().equals("OPTIONS")) {
      exchange.reply(HttpReply.empty(200));
    } else if (!permitted
        && !origin.isEmpty()
        && !origin.endsWith("://" + call.header(HttpHeaderNames.HOST))
        && (exchange.asksForWebSocket() || !READS.contains(call.method()))) {
      exchange.reply(
          HttpReply.text(403, "the origin " + origin + " is not in --cors of the server"));
    } else {
      next.serve(exchange);
    }
  }

  /** Returns the host of a header without the port, and an IPv6 address without its brackets. */
  private static String hostname(String header) {
    if (header.startsWith("[")) {
      int end = header.indexOf(']');
      return end < 0 ? header : header.substring(1, end);
    }
    int colon = header.indexOf(':');
    return colon < 0 ? header : header.substring(0, colon);
  }
}
