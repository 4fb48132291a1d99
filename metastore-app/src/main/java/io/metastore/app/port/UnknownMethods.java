package io.metastore.app.port;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Answers to calls of methods that the port does not have, with the texts of grpc-go, which etcd's
 * clients know. Thread-safe.
 */
final class UnknownMethods extends HandlerRegistry {
  /** Requests are not read. */
  private static final MethodDescriptor.Marshaller<InputStream> UNREAD =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
          return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
          return stream;
        }
      };

  private final UnaryOperator<String> refusal;

  /**
   * Creates the answers.
   *
   * @param refusal returns the text for the full name of a method
   */
  UnknownMethods(UnaryOperator<String> refusal) {
    this.refusal = refusal;
  }

  /** Returns the answers of a port that has these services. */
  static UnknownMethods beside(List<ServerServiceDefinition> services) {
    Set<String> names =
        services.stream()
            .map(service -> service.getServiceDescriptor().getName())
            .collect(Collectors.toUnmodifiableSet());
    return new UnknownMethods(name -> refusal(names, name));
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
    MethodDescriptor<InputStream, InputStream> method =
        MethodDescriptor.<InputStream, InputStream>newBuilder()
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(name)
            .setRequestMarshaller(UNREAD)
            .setResponseMarshaller(UNREAD)
            .build();
    return ServerMethodDefinition.create(
        method,
        (call, headers) -> {
          call.close(Status.UNIMPLEMENTED.withDescription(refusal.apply(name)), new Metadata());
          return new ServerCall.Listener<>() {};
        });
  }

  private static String refusal(Set<String> services, String name) {
    int slash = name.lastIndexOf('/');
    if (slash < 0) {
      return "malformed method name: \"/" + name + "\"";
    }
    String service = name.substring(0, slash);
    return services.contains(service)
        ? "unknown method " + name.substring(slash + 1) + " for service " + service
        : "unknown service " + service;
  }
}
