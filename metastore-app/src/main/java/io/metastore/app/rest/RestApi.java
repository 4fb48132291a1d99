package io.metastore.app.rest;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.metastore.app.grpc.Decoding;
import io.metastore.app.grpc.EtcdServices;
import io.metastore.app.grpc.RefusedRequestException;
import io.metastore.app.grpc.RequestLimits;
import io.metastore.app.http.Endpoint;
import io.metastore.app.http.HttpExchange;
import io.metastore.app.http.HttpReply;
import io.metastore.app.http.Router;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import javax.net.ssl.SSLSession;

/** HTTP API for people, over the gRPC methods of a server. Thread-safe. */
public final class RestApi implements Endpoint {
  /** Table of all paths. */
  static final List<Route> ROUTES =
      List.of(
          Route.of(
              "/kv/{key}",
              Map.of(
                  "GET", KeyResource::read,
                  "PUT", KeyResource::write,
                  "DELETE", KeyResource::delete)),
          Route.of("/tree/{key}", Map.of("GET", TreeResource::read)),
          Route.of("/usage/{key}", Map.of("GET", UsageResource::read)),
          Route.of("/history/{key}", Map.of("GET", HistoryResource::versions)),
          Route.of("/changes/{key}", Map.of("GET", HistoryResource::changes)),
          Route.of("/revision", Map.of("GET", HistoryResource::revision)),
          Route.of("/diff/{key}", Map.of("GET", DiffResource::read, "POST", DiffResource::propose)),
          Route.of(
              "/restore/{key}",
              Map.of("GET", RestoreResource::preview, "POST", RestoreResource::apply)),
          Route.of("/search/{key}", Map.of("GET", SearchResource::read)),
          Route.of("/leases", Map.of("GET", LeaseResource::list, "POST", LeaseResource::grant)),
          Route.of(
              "/leases/{id}", Map.of("GET", LeaseResource::read, "DELETE", LeaseResource::revoke)),
          Route.of("/leases/{id}/renew", Map.of("POST", LeaseResource::renew)),
          Route.of("/locks", Map.of("GET", LockSurvey::list)),
          Route.of(
              "/locks/{name}",
              Map.of(
                  "GET", LockResource::list,
                  "POST", LockResource::acquire,
                  "DELETE", LockResource::release)),
          Route.of("/members", Map.of("GET", MemberResource::list, "POST", MemberResource::add)),
          Route.of("/members/{id}", Map.of("DELETE", MemberResource::remove)),
          Route.of("/members/{id}/promote", Map.of("POST", MemberResource::promote)),
          Route.of("/cluster", Map.of("GET", ClusterResource::read)),
          Route.of("/events", Map.of("GET", EventResource::list)),
          Route.of("/top", Map.of("GET", TrafficResource::read)),
          Route.of(
              "/session", Map.of("GET", SessionResource::read, "DELETE", SessionResource::end)),
          Route.of("/users", Map.of("GET", UserResource::list, "POST", UserResource::add)),
          Route.of(
              "/users/{name}",
              Map.of("POST", UserResource::change, "DELETE", UserResource::delete)),
          Route.of("/roles", Map.of("GET", RoleResource::list, "POST", RoleResource::add)),
          Route.of(
              "/roles/{name}",
              Map.of("POST", RoleResource::change, "DELETE", RoleResource::delete)),
          Route.of("/quotas", Map.of("GET", QuotaResource::list)),
          Route.of(
              "/quotas/{prefix}",
              Map.of("POST", QuotaResource::set, "DELETE", QuotaResource::remove)),
          Route.of("/openapi.json", Map.of("GET", RestApi::describe)));

  private static final HttpReply DESCRIPTION =
      new HttpReply(200, HttpReply.JSON, description(), Map.of());

  private final ApiRequest.Services services;
  private final RequestLimits limits;

  /**
   * Creates the API.
   *
   * @param grpc services of the client port
   * @param certificateUser returns the user that a client's certificate names; empty if none
   * @param workers runs the requests that take many calls
   */
  public RestApi(
      EtcdServices grpc, Function<SSLSession, Optional<String>> certificateUser, Workers workers) {
    Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    for (ServerServiceDefinition service : grpc.definitions()) {
      service
          .getMethods()
          .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }
    services = new ApiRequest.Services(methods, certificateUser, grpc::account, workers);
    limits = grpc.requestLimits();
  }

  private static byte[] description() {
    try (InputStream file = RestApi.class.getResourceAsStream("openapi.json")) {
      if (file == null) {
        throw new IllegalStateException("openapi.json is not packed beside " + RestApi.class);
      }
      return file.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read openapi.json", e);
    }
  }

  private static void describe(ApiRequest request) {
    request.reply(DESCRIPTION);
  }

  /** Returns the endpoint for each prefix of its paths. */
  public Map<String, Endpoint> endpoints() {
    Map<String, Endpoint> endpoints = new HashMap<>();
    ROUTES.forEach(route -> endpoints.put(route.prefix(), this));
    return endpoints;
  }

  /**
   * Returns the endpoint for {@code /}. It serves the link to the next page of a list, which is
   * only a query, to clients that append it to the server's address.
   *
   * @param others answers all other requests
   */
  public Endpoint pagesAtRoot(Endpoint others) {
    Endpoint pages = Router.readOnly(exchange -> serve(exchange, "/kv/"));
    return exchange ->
        (exchange.call().target().contains("&after=") ? pages : others).serve(exchange);
  }

  @Override
  public boolean hasNamesInPaths() {
    return true;
  }

  @Override
  public void serve(HttpExchange exchange) {
    String path =
        QueryStringDecoder.builder()
            .charset(StandardCharsets.ISO_8859_1)
            .build(exchange.call().target())
            .path();
    serve(exchange, path);
  }

  private void serve(HttpExchange exchange, String path) {
    try (Decoding decoding = new Decoding(limits)) {
      Parameters.announce(exchange.call(), limits, decoding);
      for (Route route : ROUTES) {
        Matcher match = route.match(path);
        if (match.matches()) {
          String name = Parameters.name(exchange.call(), match.group(1));
          ApiRequest request = new ApiRequest(exchange, services, name);
          exchange.listen(request);
          handler(route, exchange.call().method()).accept(request);
          return;
        }
      }
      throw ProblemException.notFound("no such path; /openapi.json lists all paths");
    } catch (ProblemException e) {
      exchange.reply(e.reply());
    } catch (RefusedRequestException e) {
      exchange.reply(ProblemException.of(e.status()).reply());
    }
  }

  private static Consumer<ApiRequest> handler(Route route, String method) {
    Consumer<ApiRequest> handler = route.methods().get(method.equals("HEAD") ? "GET" : method);
    if (handler == null) {
      TreeSet<String> allowed = new TreeSet<>(route.methods().keySet());
      if (allowed.contains("GET")) {
        allowed.add("HEAD");
      }
      throw ProblemException.notAllowed(String.join(", ", allowed));
    }
    return handler;
  }
}
