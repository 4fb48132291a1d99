package io.metastore.app.grpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import java.io.InputStream;
import java.util.Objects;

/**
 * Makes gRPC decode the requests of a method with {@link ProtobufRequests}. A refused request
 * becomes a placeholder, and the call finds the reason in its {@link RequestMemory}. After an
 * exception, grpc-java would log a stack trace, and end the call without naming the reason.
 *
 * <p>Thread-safe.
 */
final class RequestMarshaller<Q extends Message>
    implements MethodDescriptor.PrototypeMarshaller<Q> {
  /** The health service keeps the name in a request, and repeats it in its refusal. */
  private static final int HEALTH_BYTES_MAX = 1024;

  /** The health service is no {@link ServedCall}. It refuses this request by itself. */
  private static final HealthCheckRequest UNKNOWN_SERVICE =
      HealthCheckRequest.newBuilder().setService("?").build();

  private final MethodDescriptor.PrototypeMarshaller<Q> generated;
  private final Q prototype;
  private final ProtobufRequests<Q> requests;

  private RequestMarshaller(
      MethodDescriptor.PrototypeMarshaller<Q> generated, RequestLimits limits) {
    this.generated = generated;
    this.prototype = Objects.requireNonNull(generated.getMessagePrototype(), "prototype");
    this.requests = new ProtobufRequests<>(prototype, limits);
  }

  /** Returns a generated method with its requests decoded by a marshaller of this kind. */
  @SuppressWarnings("unchecked") // the new marshaller is for the same class of messages
  static <Q, R> MethodDescriptor<Q, R> reading(
      MethodDescriptor<Q, R> method, RequestLimits limits) {
    var generated = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    return method.toBuilder()
        .setRequestMarshaller(
            (MethodDescriptor.Marshaller<Q>) new RequestMarshaller<>(generated, limits))
        .build();
  }

  /** Returns gRPC's health service with its requests decoded by marshallers of this kind. */
  static ServerServiceDefinition readingHealth(ServerServiceDefinition health, RequestLimits all) {
    var limits = new RequestLimits(HEALTH_BYTES_MAX, all.txnOpsMax(), all.messages());
    var service = ServerServiceDefinition.builder(health.getServiceDescriptor().getName());
    health.getMethods().forEach(method -> add(service, method, limits));
    return service.build();
  }

  private static <Q, R> void add(
      ServerServiceDefinition.Builder service,
      ServerMethodDefinition<Q, R> method,
      RequestLimits limits) {
    service.addMethod(reading(method.getMethodDescriptor(), limits), method.getServerCallHandler());
  }

  @Override
  public Q getMessagePrototype() {
    return prototype;
  }

  @Override
  public Class<Q> getMessageClass() {
    return generated.getMessageClass();
  }

  @Override
  public InputStream stream(Q value) {
    return generated.stream(value);
  }

  @Override
  public Q parse(InputStream stream) {
    try {
      return requests.read(stream);
    } catch (RefusedRequestException e) {
      RequestMemory.TRACER.get().undecoded(e.status());
      return prototype instanceof HealthCheckRequest
          ? getMessageClass().cast(UNKNOWN_SERVICE)
          : prototype;
    }
  }
}
