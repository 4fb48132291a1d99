package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.HTTP;

import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.UrlParser;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Table of the settings of the client port that concern HTTP only. */
final class HttpSettings {
  static final Setting<List<URI>> LISTEN_CLIENT_HTTP_URLS =
      new Setting<>(
          "listen-client-http-urls",
          HTTP,
          "urls",
          "",
          UrlParser.CLIENT_LISTEN,
          "URLs for HTTP only; the other client URLs then serve gRPC only. Default: none");
  static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
      new Setting<>(
          "enable-grpc-gateway",
          HTTP,
          Setting.BOOLEAN,
          "true",
          Parsers.bool(),
          "Serve data over HTTP: etcd's JSON gateway, /v3/..., and /kv/..., /leases, ...");
  static final Setting<Boolean> ENABLE_CONSOLE =
      new Setting<>(
          "enable-console",
          HTTP,
          Setting.BOOLEAN,
          "true",
          Parsers.bool(),
          "Serve the web console at /ui/. It needs --enable-grpc-gateway.");
  static final Setting<Set<String>> HOST_WHITELIST =
      new Setting<>(
          "host-whitelist",
          HTTP,
          "hosts",
          "*",
          names(),
          "Names and addresses by which clients may call this server without TLS; * for all.");
  static final Setting<Set<String>> CORS =
      new Setting<>(
          "cors",
          HTTP,
          "origins",
          "*",
          names(),
          "Origins of web pages that may read responses, such as https://example.org; * for all.");

  static final List<Setting<?>> ALL =
      List.of(LISTEN_CLIENT_HTTP_URLS, ENABLE_GRPC_GATEWAY, ENABLE_CONSOLE, HOST_WHITELIST, CORS);

  private HttpSettings() {}

  private static Setting.Parser<Set<String>> names() {
    return text ->
        Arrays.stream(text.split(",", -1))
            .map(String::strip)
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
  }

  static HttpOptions options(Resolution found, List<URI> urls) throws ConfigException {
    boolean data = found.get(ENABLE_GRPC_GATEWAY);
    boolean console = found.get(ENABLE_CONSOLE);
    return new HttpOptions(urls, data, data && console, found.get(HOST_WHITELIST), found.get(CORS));
  }
}
