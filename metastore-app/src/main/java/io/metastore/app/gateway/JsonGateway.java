package io.metastore.app.gateway;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.metastore.app.grpc.EtcdServices;
import io.metastore.app.http.Endpoint;
import io.metastore.app.http.HttpCall;
import io.metastore.app.http.HttpExchange;
import java.util.HashMap;
import java.util.Map;

/**
 * Endpoint of all paths of the JSON gateway, which begin with {@code /v3/} or, for old clients,
 * with {@code /v3beta/}. Thread-safe.
 */
public final class JsonGateway implements Endpoint {
  private final Map<String, GatewayMethod<?, ?>> methods = new HashMap<>();
  private final int messageBytesMax;

  /**
   * Creates the gateway to gRPC services.
   *
   * @param services services of the client port
   * @param messageBytesMax size of the longest message of a WebSocket
   */
  public JsonGateway(EtcdServices services, int messageBytesMax) {
    this.messageBytesMax = messageBytesMax;
    Map<String, ServerMethodDefinition<?, ?>> served = new HashMap<>();
    for (ServerServiceDefinition service : services.definitions()) {
      service
          .getMethods()
          .forEach(method -> served.put(method.getMethodDescriptor().getFullMethodName(), method));
    }
    GatewayPaths.methods()
        .forEach(
            (path, name) -> {
              ServerMethodDefinition<?, ?> method = served.get(name);
              if (method != null) {
                methods.put(path, GatewayMethod.of(method, services.requestLimits()));
              }
            });
  }

  /** Returns the endpoint for each prefix of its paths. */
  public Map<String, Endpoint> endpoints() {
    return Map.of("/v3/", this, "/v3beta/", this);
  }

  @Override
  public void serve(HttpExchange exchange) {
    HttpCall call = exchange.call();
    String path = call.path();
    GatewayMethod<?, ?> method = methods.get(path.substring(path.indexOf('/', 1)));
    if (method == null) {
      exchange.reply(Errors.reply(Status.NOT_FOUND.withDescription("Not Found")));
    } else if (exchange.asksForWebSocket()) {
      Metadata headers = CallMetadata.ofWebSocket(call);
      new GatewayCall<>(method, exchange, exchange.webSocket(CallMetadata.BEARER, messageBytesMax))
          .start(headers);
    } else if (!call.method().equals("POST")) {
      exchange.reply(Errors.reply(Status.UNIMPLEMENTED.withDescription("Method Not Allowed")));
    } else {
      new GatewayCall<>(method, exchange, /* webSocket= */ null).start(CallMetadata.of(call));
    }
  }
}
