package io.metastore.app.config;

import java.net.URI;
import java.util.List;
import java.util.Set;

/**
 * Settings of HTTP for clients.
 *
 * @param urls URLs that serve only HTTP. If there are any, the client URLs serve only gRPC
 * @param data true if the JSON gateway and the plain HTTP API are served
 * @param console true if the web console is served, which needs the data
 * @param hosts names and addresses by which clients may call the server without TLS; empty or
 *     {@code *} for all
 * @param origins origins of web pages that may read responses; empty or {@code *} for all
 */
public record HttpOptions(
    List<URI> urls, boolean data, boolean console, Set<String> hosts, Set<String> origins) {
  /** Returns the defaults. */
  public static HttpOptions defaults() {
    return new HttpOptions(List.of(), true, true, Set.of(), Set.of());
  }

  /** Returns true if the pages of every origin may read and write data. */
  public boolean admitsEveryPage() {
    return data && (origins.isEmpty() || origins.contains("*"));
  }
}
