package io.metastore.app.gateway;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.metastore.app.grpc.RequestLimits;
import java.util.Objects;

/**
 * gRPC method that the gateway serves.
 *
 * @param definition the method as it is registered with the port, with its interceptors
 * @param prototype empty request
 * @param limits limits of each request
 */
record GatewayMethod<Q extends Message, R extends Message>(
    ServerMethodDefinition<Q, R> definition, Q prototype, RequestLimits limits) {

  /** Returns the method of a definition, whose messages must be generated from a proto file. */
  @SuppressWarnings("unchecked") // all services of the port have such messages
  static GatewayMethod<?, ?> of(ServerMethodDefinition<?, ?> definition, RequestLimits limits) {
    ServerMethodDefinition<Message, Message> typed =
        (ServerMethodDefinition<Message, Message>) definition;
    var marshaller =
        (MethodDescriptor.PrototypeMarshaller<Message>)
            typed.getMethodDescriptor().getRequestMarshaller();
    return new GatewayMethod<>(
        typed, Objects.requireNonNull(marshaller.getMessagePrototype(), "prototype"), limits);
  }

  MethodDescriptor<Q, R> descriptor() {
    return definition.getMethodDescriptor();
  }

  /** Returns true if a call has one request. */
  boolean takesOneRequest() {
    return descriptor().getType().clientSendsOneMessage();
  }

  /** Returns true if a call has one response. */
  boolean sendsOneResponse() {
    return descriptor().getType().serverSendsOneMessage();
  }
}
