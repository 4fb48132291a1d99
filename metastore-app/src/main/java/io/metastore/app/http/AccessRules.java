package io.metastore.app.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Filter that keeps foreign web pages away from a port. Thread-safe.
 *
 * <p>Any page may tell a browser to call any server that its user can reach, for example one on the
 * user's own machine. Two rules prevent that, and neither concerns other programs (ADR 6):
 *
 * <ul>
 *   <li>A request for a page of another origin is refused, unless the operator has listed that
 *       origin.
 *   <li>A page can make its own host's name point to this server (DNS rebinding), and then has the
 *       same origin. So without TLS, a browser may only use an address or a known name. If a proxy
 *       has replaced the host, that holds for the name in the page's origin too.
 * </ul>
 */
public final class AccessRules implements Endpoint {
  /** Stands for all hosts or origins. */
  public static final String ANY = "*";

  /** Remedy of both refusals. An embedded store has no such setting. */
  private static final String CORS = "If the store is a server, you can instead add %s to --cors";

  private final Endpoint next;
  private final Set<String> hosts;
  private final Set<String> origins;
  private final Set<String> knownNames;

  /**
   * Creates a filter.
   *
   * @param hosts the only names and addresses by which any client may call this server without TLS;
   *     empty for no such limit
   * @param origins other origins whose pages may call, such as {@code https://example.org}
   * @param names further names by which browsers may call this server without TLS
   * @param next answers the permitted requests
   */
  public AccessRules(Set<String> hosts, Set<String> origins, Set<String> names, Endpoint next) {
    this.hosts = lowerCase(hosts.stream());
    this.origins = lowerCase(origins.stream());
    Stream<String> ofOrigins = origins.stream().map(AccessRules::hostOfOrigin);
    this.knownNames =
        lowerCase(Stream.concat(Stream.concat(hosts.stream(), names.stream()), ofOrigins));
    this.next = next;
  }

  private static Set<String> lowerCase(Stream<String> names) {
    return names.map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
  }

  private static boolean lists(Set<String> names, String name) {
    return names.contains(ANY) || names.contains(name.toLowerCase(Locale.ROOT));
  }

  @Override
  public void serve(HttpExchange exchange) {
    HttpCall call = exchange.call();
    String host = hostname(call.header(HttpHeaderNames.HOST));
    String origin = call.header(HttpHeaderNames.ORIGIN);
    String proxied = BrowserRequests.originBehindProxy(call);
    if (call.client().tls().isEmpty() && !hosts.isEmpty() && !lists(hosts, host)) {
      exchange.reply(
          HttpReply.text(
              421,
              "the host of this request, \""
                  + host
                  + "\", is not in --host-whitelist of the server; add it there, or use TLS"));
    } else if (lists(origins, origin)) {
      share(exchange, origins.contains(ANY) ? ANY : origin);
      pass(exchange);
    } else if (BrowserRequests.isOfForeignPage(exchange)) {
      String listed = origin.isEmpty() ? "its origin" : origin;
      exchange.reply(
          HttpReply.text(
              403,
              "a web page of another origin may not call; serve the page and the store through one"
                  + " proxy. "
                  + CORS.formatted(listed)));
    } else if (!BrowserRequests.isOfBrowser(call)) {
      pass(exchange);
    } else if (!proxied.isEmpty() && !isKnown(hostOfOrigin(proxied))) {
      refuseName(exchange, hostOfOrigin(proxied), proxied);
    } else if (BrowserRequests.hasVerifiedHost(exchange) || isKnown(host)) {
      // Over plain HTTP, the request for a foreign page's script or frame looks like one of ours.
      exchange.addHeader("cross-origin-resource-policy", "same-origin");
      exchange.addHeader(HttpHeaderNames.X_FRAME_OPTIONS, "DENY");
      pass(exchange);
    } else {
      refuseName(exchange, host, "http://" + call.header(HttpHeaderNames.HOST));
    }
  }

  private static void refuseName(HttpExchange exchange, String name, String origin) {
    exchange.reply(
        HttpReply.text(
            421,
            ("the name \"%s\" could be that of a foreign web page (DNS rebinding); use the IP"
                    + " address, and let a proxy pass the header Host on. %s")
                .formatted(name, CORS.formatted(origin))));
  }

  private void pass(HttpExchange exchange) {
    if (exchange.call().method().equals("OPTIONS")) {
      exchange.reply(HttpReply.empty(200));
    } else {
      next.serve(exchange);
    }
  }

  /** Tells the browser that the pages of an origin may read the response. */
  private static void share(HttpExchange exchange, String origin) {
    exchange.addHeader(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    exchange.addHeader(
        HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE");
    exchange.addHeader(
        HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization, *");
    // Such as ETag. The star means all headers, because no page may send the user's secrets.
    exchange.addHeader(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, ANY);
  }

  /** Returns true if no stranger's DNS server decides where a host is. */
  private boolean isKnown(String host) {
    return NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host)
        || host.equalsIgnoreCase("localhost")
        || lists(knownNames, host);
  }

  private static String hostOfOrigin(String origin) {
    int start = origin.indexOf("//");
    return hostname(start < 0 ? origin : origin.substring(start + 2));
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
