package io.metastore.app.differential;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.metastore.app.gateway.JsonMessages;
import io.metastore.app.gateway.JsonWriter;
import io.metastore.app.grpc.RefusedRequestException;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Channel that makes gRPC calls through the JSON gateway of a server: a call with one request by
 * POST, any other over a WebSocket. So each client of a comparison can use JSON instead.
 *
 * <p>It requires that a response has exactly the JSON that our encoder makes of the message in it.
 * So responses with equal messages have equal JSON, and nothing in a response is overlooked.
 */
final class GatewayChannel extends ManagedChannel {
  private static final JsonFactory JSON = new JsonFactory();
  private static final String RESULT = "{\"result\":";

  private final int port;
  private final EventLoopGroup loop;
  private final boolean old;
  private volatile boolean closed;

  /**
   * Creates a channel, which connects for each call.
   *
   * @param old true for etcd 3.4, whose gateway has {@link KnownDifference#HTTP}
   */
  GatewayChannel(int port, EventLoopGroup loop, boolean old) {
    this.port = port;
    this.loop = loop;
    this.old = old;
  }

  @Override
  @SuppressWarnings("unchecked") // all messages are generated from proto files
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    MethodDescriptor<Message, Message> typed = (MethodDescriptor<Message, Message>) method;
    return (ClientCall<Q, R>) new GatewayCall(this, typed, options);
  }

  int port() {
    return port;
  }

  EventLoopGroup loop() {
    return loop;
  }

  /** Returns the path of a method, such as {@code /v3/auth/user/add} for {@code Auth/UserAdd}. */
  static String path(MethodDescriptor<?, ?> method) {
    String service = Objects.requireNonNull(method.getServiceName()).replaceFirst(".*\\.", "");
    String name = Objects.requireNonNull(method.getBareMethodName());
    String path =
        switch (name) {
          case "Watch" -> "";
          case "Compact" -> "/compaction";
          case "UserChangePassword" -> "/user/changepw";
          default ->
              "/"
                  + name.replaceFirst("^(Lease|Auth)(?=[A-Z])", "")
                      .replaceFirst("(?<=Grant|Revoke)(Role|Permission)$", "")
                      .replaceFirst("^(User|Role)", "$1/");
        };
    return ("/v3/" + service + path).toLowerCase(Locale.ROOT);
  }

  /** Returns the message in the body of a response, or in a message of a stream. */
  static Message message(MethodDescriptor<Message, Message> method, String text) {
    String body = text.strip();
    if (body.startsWith(RESULT)) {
      body = body.substring(RESULT.length(), body.length() - 1);
    }
    byte[] json = body.getBytes(StandardCharsets.UTF_8);
    var marshaller = (PrototypeMarshaller<Message>) method.getResponseMarshaller();
    Message empty = Objects.requireNonNull(marshaller.getMessagePrototype());
    try {
      Message message = JsonMessages.first(empty, json);
      if (message == null || !tokens(json).equals(tokens(JsonWriter.message(message)))) {
        throw new AssertionError("not the JSON of " + message + ": " + text);
      }
      return message;
    } catch (IOException | RefusedRequestException e) {
      throw new AssertionError("cannot read " + text, e);
    }
  }

  private static List<String> tokens(byte[] text) throws IOException {
    List<String> tokens = new ArrayList<>();
    try (JsonParser json = JSON.createParser(text)) {
      while (json.nextToken() != null) {
        tokens.add(json.currentToken() + json.getText());
      }
    }
    return tokens;
  }

  /** Returns the status in the body of an error. */
  Status refusal(int httpStatus, String text) {
    String message = "";
    int code = -1;
    try (JsonParser json = JSON.createParser(text)) {
      while (json.nextToken() != null) {
        if (json.currentToken() == JsonToken.VALUE_STRING && json.currentName().equals("message")) {
          message = json.getText();
        } else if (json.currentToken() == JsonToken.VALUE_NUMBER_INT
            && json.currentName().equals("code")) {
          code = json.getIntValue();
        }
      }
    } catch (IOException e) {
      throw new AssertionError("cannot read " + text, e);
    }
    Status status = Status.fromCodeValue(code).withDescription(message);
    if (httpStatus != httpStatus(status.getCode())) {
      throw new AssertionError("HTTP status " + httpStatus + " for " + text);
    }
    return status;
  }

  private int httpStatus(Status.Code code) {
    return switch (code) {
      case FAILED_PRECONDITION -> old ? 412 : 400;
      case INVALID_ARGUMENT, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case RESOURCE_EXHAUSTED -> 429;
      default -> 500;
    };
  }

  @Override
  public String authority() {
    return "127.0.0.1:" + port;
  }

  /** Lets no new call begin. The end of the loop ends the others. */
  @Override
  public ManagedChannel shutdown() {
    closed = true;
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    return shutdown();
  }

  @Override
  public boolean isShutdown() {
    return closed;
  }

  @Override
  public boolean isTerminated() {
    return closed;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return closed;
  }
}
