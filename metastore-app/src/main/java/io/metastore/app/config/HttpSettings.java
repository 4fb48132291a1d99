package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.HTTP;

import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.TlsParsers;
import io.metastore.app.config.value.UrlParser;
import java.net.URI;
import java.util.List;
import java.util.Set;

/** Table of the settings of the client port that concern HTTP only. */
final class HttpSettings {
  static final Setting<List<URI>> LISTEN_CLIENT_HTTP_URLS =
      new Setting<>(
          "listen-client-http-urls",
          HTTP,
          "urls",
          "",
          UrlParser.OWN,
          "URLs for HTTP only; the other client URLs then serve gRPC only. Default: none");
  static final Setting<Boolean> ENABLE_GRPC_GATEWAY =
      Setting.onByDefault(
          "enable-grpc-gateway",
          HTTP,
          "Serve data over HTTP: etcd's JSON gateway, /v3/..., and /kv/..., /leases, ...");
  static final Setting<Boolean> ENABLE_CONSOLE =
      Setting.onByDefault(
          "enable-console", HTTP, "Serve the web console at /ui/. It needs --enable-grpc-gateway.");
  static final Setting<Set<String>> HOST_WHITELIST =
      new Setting<>(
          "host-whitelist",
          HTTP,
          "hosts",
          "",
          names(),
          "The only names and addresses by which clients may call this server without TLS."
              + " Default: any for programs, and known ones for browsers");
  static final Setting<Set<String>> CORS =
      new Setting<>(
          "cors",
          HTTP,
          "origins",
          "",
          names(),
          "Origins of other web pages that may call this server, such as https://example.org;"
              + " * for all. Default: none");

  static final List<Setting<?>> ALL =
      List.of(LISTEN_CLIENT_HTTP_URLS, ENABLE_GRPC_GATEWAY, ENABLE_CONSOLE, HOST_WHITELIST, CORS);

  private HttpSettings() {}

  private static Setting.Parser<Set<String>> names() {
    return text -> Set.copyOf(TlsParsers.names().parse(text));
  }

  static HttpOptions options(Resolution found, List<URI> urls) throws ConfigException {
    boolean data = found.get(ENABLE_GRPC_GATEWAY);
    boolean console = found.get(ENABLE_CONSOLE);
    return new HttpOptions(
        urls, data, data && console, found.get(HOST_WHITELIST), found.get(CORS), Set.of());
  }
}
