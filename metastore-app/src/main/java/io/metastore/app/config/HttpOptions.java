package io.metastore.app.config;

import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Settings of HTTP for clients.
 *
 * @param urls URLs that serve only HTTP. If there are any, the client URLs serve only gRPC
 * @param data true if the JSON gateway and the plain HTTP API are served
 * @param console true if the web console is served, which needs the data
 * @param hosts the only names and addresses by which clients may call the server without TLS; empty
 *     for no such limit
 * @param origins origins of other web pages that may call the server; {@code *} for all
 * @param names the server's own host names, which browsers may use without TLS
 */
public record HttpOptions(
    List<URI> urls,
    boolean data,
    boolean console,
    Set<String> hosts,
    Set<String> origins,
    Set<String> names) {
  /** Returns the defaults. */
  public static HttpOptions defaults() {
    return new HttpOptions(List.of(), true, true, Set.of(), Set.of(), Set.of());
  }

  /** Returns the same settings for a server with these host names. */
  public HttpOptions withNames(Collection<String> own) {
    return new HttpOptions(urls, data, console, hosts, origins, Set.copyOf(own));
  }

  /** Returns true if the pages of every origin may read and write data. */
  public boolean admitsEveryPage() {
    return data && origins.contains("*");
  }
}
