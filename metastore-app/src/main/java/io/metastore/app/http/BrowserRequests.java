package io.metastore.app.http;

import io.netty.handler.codec.http.HttpHeaderNames;

/**
 * What the headers of a request say about the web page that has caused it (ADR 6).
 *
 * <p>A page can neither set nor remove {@code Origin}, {@code Host}, {@code Accept-Encoding} and
 * {@code Sec-Fetch-*}. But a browser sends {@code Sec-Fetch-*} only to {@code https} and to its own
 * machine, and Chromium never for a WebSocket.
 */
final class BrowserRequests {
  private static final String SITE = "sec-fetch-site";
  private static final String MODE = "sec-fetch-mode";

  /** Header in which the console names its origin. A page can give it any value. */
  private static final String CLAIMED_ORIGIN = "metastore-origin";

  private BrowserRequests() {}

  /** Returns true if a request comes from a browser, even if a page has tried to hide that. */
  static boolean isOfBrowser(HttpCall call) {
    String agent = call.header(HttpHeaderNames.USER_AGENT);
    // Monitors and the libraries of Windows also call themselves Mozilla.
    boolean borrowed = agent.contains("(compatible;") || agent.contains("PowerShell/");
    if (call.headers().contains(SITE) || (agent.startsWith("Mozilla/") && !borrowed)) {
      return true;
    }
    // Firefox lets a page replace the user agent and the languages, but not remove them. Node's
    // fetch also names languages, with a mode. Deno's offers Brotli, which browsers do only where
    // they send the site.
    return call.headers().contains(HttpHeaderNames.ACCEPT_LANGUAGE)
        && !call.headers().contains(MODE)
        && !call.header(HttpHeaderNames.ACCEPT_ENCODING).contains("br");
  }

  /** Returns true if a page of another origin has caused a request. */
  static boolean isOfForeignPage(HttpExchange exchange) {
    HttpCall call = exchange.call();
    return switch (call.header(SITE)) {
      // The browser's word also holds behind a proxy that replaces the host.
      case "same-origin", "none" -> false;
      case "" -> hasOtherOrigin(call) && !mayBeOfOwnPage(exchange);
      default -> !followsLink(call);
    };
  }

  /**
   * Returns the origin of the page if nothing vouches for its name: neither the browser, nor the
   * header {@code Host}, which a proxy has replaced. Otherwise returns an empty text.
   */
  static String originBehindProxy(HttpCall call) {
    return !call.headers().contains(SITE) && needsPreflight(call) && hasOtherOrigin(call)
        ? origin(call)
        : "";
  }

  private static String origin(HttpCall call) {
    String origin = call.header(HttpHeaderNames.ORIGIN);
    return origin.isEmpty() ? call.header(CLAIMED_ORIGIN) : origin;
  }

  private static boolean hasOtherOrigin(HttpCall call) {
    String origin = origin(call);
    return !origin.isEmpty() && !origin.endsWith("://" + call.header(HttpHeaderNames.HOST));
  }

  /** Returns true if an origin that differs from the host is no sign of a foreign page. */
  private static boolean mayBeOfOwnPage(HttpExchange exchange) {
    HttpCall call = exchange.call();
    // Libraries for WebSockets make up an origin. A browser names one for each script of the
    // console, which has no data and which it shows to no other origin.
    return isOfBrowser(call)
        ? needsPreflight(call) || (call.method().equals("GET") && call.rawPath().startsWith("/ui/"))
        : exchange.asksForWebSocket();
  }

  /**
   * Returns true if a browser sends such a request to another origin only after the server has
   * permitted that origin. So the request of any other page is for that page's own origin.
   */
  private static boolean needsPreflight(HttpCall call) {
    return call.headers().contains(CLAIMED_ORIGIN)
        || call.method().equals("PUT")
        || call.method().equals("DELETE");
  }

  /** Returns true if the response replaces the page in its tab, so that only the user sees it. */
  private static boolean followsLink(HttpCall call) {
    return call.method().equals("GET") && call.header("sec-fetch-dest").equals("document");
  }

  /**
   * Returns true if the browser has checked a certificate for the host, ours or that of a proxy, or
   * calls its own machine. Then no stranger has chosen the host's address.
   */
  static boolean hasVerifiedHost(HttpExchange exchange) {
    HttpCall call = exchange.call();
    // A page with TLS can open only a WebSocket with TLS, but it can send a form without.
    return call.client().tls().isPresent()
        || call.headers().contains(SITE)
        || (exchange.asksForWebSocket()
            && call.header(HttpHeaderNames.ORIGIN).startsWith("https://"));
  }
}
