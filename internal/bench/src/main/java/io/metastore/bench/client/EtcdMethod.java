package io.metastore.bench.client;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/** Methods of etcd's services that the load generator calls. */
public enum EtcdMethod {
  AUTHENTICATE("Auth/Authenticate"),
  PUT("KV/Put"),
  RANGE("KV/Range"),
  DELETE_RANGE("KV/DeleteRange"),
  TXN("KV/Txn"),
  COMPACT("KV/Compact"),
  WATCH("Watch/Watch"),
  LEASE_GRANT("Lease/LeaseGrant"),
  LEASE_REVOKE("Lease/LeaseRevoke"),
  LEASE_KEEP_ALIVE("Lease/LeaseKeepAlive");

  private final String fullName;

  EtcdMethod(String name) {
    fullName = "etcdserverpb." + name;
  }

  /** Returns the HTTP/2 path of the method, with the leading slash. */
  public String path() {
    return "/" + fullName;
  }

  MethodDescriptor<byte[], byte[]> describe() {
    boolean streams = this == WATCH || this == LEASE_KEEP_ALIVE;
    return MethodDescriptor.newBuilder(new EncodedMessages(), new EncodedMessages())
        .setType(streams ? MethodType.BIDI_STREAMING : MethodType.UNARY)
        .setFullMethodName(fullName)
        .build();
  }
}
