package io.metastore.client;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.metastore.core.message.SnapshotRequest;
import io.metastore.core.message.SnapshotResponse;
import io.metastore.core.message.WatchRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.protocol.Call;

/** gRPC's descriptors of the calls and of the streams. */
public final class EtcdMethods {
  /** Protobuf's own limit would refuse the response to a transaction that is nested 50 deep. */
  private static final int NESTING_MAX = 1000;

  /** Method {@code Watch/Watch}. */
  public static final MethodDescriptor<WatchRequest, WatchResponse> WATCH =
      describe(
          MethodType.BIDI_STREAMING,
          "etcdserverpb.Watch/Watch",
          WatchRequest.getDefaultInstance(),
          WatchResponse.getDefaultInstance());

  static final MethodDescriptor<SnapshotRequest, SnapshotResponse> SNAPSHOT =
      describe(
          MethodType.SERVER_STREAMING,
          "etcdserverpb.Maintenance/Snapshot",
          SnapshotRequest.getDefaultInstance(),
          SnapshotResponse.getDefaultInstance());

  private EtcdMethods() {}

  /** Returns the descriptor with which a request is sent. */
  static <Q extends Message, R extends Message> MethodDescriptor<Q, R> of(
      Call<Q, R> call, Q request) {
    MethodType type = call == Call.LEASE_KEEP_ALIVE ? MethodType.BIDI_STREAMING : MethodType.UNARY;
    return describe(type, call.fullName(), request, call.emptyResponse());
  }

  private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> describe(
      MethodType type, String fullName, Q request, R response) {
    return MethodDescriptor.<Q, R>newBuilder()
        .setType(type)
        .setFullMethodName(fullName)
        .setRequestMarshaller(ProtoUtils.marshaller(request))
        .setResponseMarshaller(ProtoUtils.marshallerWithRecursionLimit(response, NESTING_MAX))
        .build();
  }
}
