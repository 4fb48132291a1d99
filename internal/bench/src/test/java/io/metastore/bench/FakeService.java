package io.metastore.bench;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.metastore.bench.client.EtcdMethod;

/** Builder of a gRPC service that answers some of etcd's calls. */
final class FakeService {
  private final ServerServiceDefinition.Builder service;

  /** Begins a service without calls, by its name in etcd's API, such as {@code KV}. */
  FakeService(String name) {
    service = ServerServiceDefinition.builder("etcdserverpb." + name);
  }

  /** Adds a call with one request and one answer. */
  <Q extends Message, A extends Message> FakeService unary(
      EtcdMethod method, Q request, A answer, ServerCalls.UnaryMethod<Q, A> code) {
    service.addMethod(
        descriptor(MethodType.UNARY, method, request, answer), ServerCalls.asyncUnaryCall(code));
    return this;
  }

  /** Adds a call with a stream in each direction. */
  <Q extends Message, A extends Message> FakeService streaming(
      EtcdMethod method, Q request, A answer, ServerCalls.BidiStreamingMethod<Q, A> code) {
    service.addMethod(
        descriptor(MethodType.BIDI_STREAMING, method, request, answer),
        ServerCalls.asyncBidiStreamingCall(code));
    return this;
  }

  ServerServiceDefinition build() {
    return service.build();
  }

  private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> descriptor(
      MethodType type, EtcdMethod method, Q request, A answer) {
    return MethodDescriptor.<Q, A>newBuilder()
        .setType(type)
        .setFullMethodName(method.path().substring(1))
        .setRequestMarshaller(ProtoUtils.marshaller(request))
        .setResponseMarshaller(ProtoUtils.marshaller(answer))
        .build();
  }
}
