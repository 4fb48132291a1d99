package io.metastore.app.http;

import io.metastore.api.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Table of endpoints by path. A path that ends in a slash, other than the root, stands for all
 * paths that begin with it; the longest one counts. As in etcd, a path with doubled slashes or with
 * dot segments is redirected to its normal form. Immutable.
 */
public final class Router implements Endpoint {
  /** Target of a request that can be repeated in a header. */
  private static final Pattern PRINTABLE_TARGET = Pattern.compile("/\\p{Graph}*");

  private final Map<String, Endpoint> endpoints;
  private final List<String> prefixes;

  /** Creates a router with endpoints by path. */
  public Router(Map<String, Endpoint> endpoints) {
    this.endpoints = Map.copyOf(endpoints);
    this.prefixes =
        endpoints.keySet().stream()
            .filter(path -> path.endsWith("/") && path.length() > 1)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  /** Answers a request, with status 404 for an unknown path. */
  @Override
  public void serve(HttpExchange exchange) {
    String path;
    try {
      path = exchange.call().path();
    } catch (IllegalArgumentException e) {
      exchange.reply(
          HttpReply.problem(
              400, ErrorCode.Status.INVALID_ARGUMENT.value(), "malformed percent-encoding"));
      return;
    }
    Endpoint endpoint = find(path);
    Optional<String> location =
        endpoint != null && endpoint.hasNamesInPaths()
            ? Optional.empty()
            : redirection(exchange.call());
    if (location.isPresent()) {
      exchange.reply(HttpReply.empty(307).with(Map.of("location", location.get())));
    } else if (endpoint == null) {
      exchange.reply(HttpReply.text(404, "404 page not found"));
    } else {
      endpoint.serve(exchange);
    }
  }

  private @Nullable Endpoint find(String path) {
    Endpoint endpoint = endpoints.get(path);
    for (int i = 0; endpoint == null && i < prefixes.size(); i++) {
      endpoint = path.startsWith(prefixes.get(i)) ? endpoints.get(prefixes.get(i)) : null;
    }
    return endpoint;
  }

  /** Returns the target with the normal form of its path, if that is another one and is served. */
  private Optional<String> redirection(HttpCall call) {
    String path = call.rawPath();
    if (!path.contains("//") && !path.contains("/.")) {
      return Optional.empty();
    }
    String normal = normalize(path);
    Endpoint endpoint = find(normal);
    // The normal form of a path with a key would name another key.
    return endpoint == null
            || endpoint.hasNamesInPaths()
            || normal.equals(path)
            || !PRINTABLE_TARGET.matcher(call.target()).matches()
        ? Optional.empty()
        : Optional.of(normal + call.target().substring(path.length()));
  }

  private static String normalize(String path) {
    Deque<String> segments = new ArrayDeque<>();
    for (String segment : path.split("/", -1)) {
      switch (segment) {
        case "", "." -> {}
        case ".." -> segments.pollLast();
        default -> segments.addLast(segment);
      }
    }
    if (path.endsWith("/")) {
      segments.addLast("");
    }
    return "/" + String.join("/", segments);
  }

  /** Returns an endpoint that allows GET and HEAD only. */
  public static Endpoint readOnly(Endpoint endpoint) {
    return exchange -> {
      String method = exchange.call().method();
      if (method.equals("GET") || method.equals("HEAD")) {
        endpoint.serve(exchange);
      } else {
        exchange.reply(HttpReply.methodNotAllowed("GET, HEAD"));
      }
    };
  }

  /** Returns an endpoint that allows GET only, as etcd's health endpoints do. */
  static Endpoint getOnly(Endpoint endpoint) {
    return exchange -> {
      if (exchange.call().method().equals("GET")) {
        endpoint.serve(exchange);
      } else {
        exchange.reply(HttpReply.methodNotAllowed("GET"));
      }
    };
  }
}
