package io.metastore.bench;

import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Fake lease service, whose leases end only when they are revoked. */
final class FakeLeases {
  /** Number of renewals of each lease. */
  final Map<Long, AtomicInteger> renewals = new ConcurrentHashMap<>();

  final AtomicInteger streams = new AtomicInteger();
  final AtomicInteger revoked = new AtomicInteger();
  private final AtomicLong ids = new AtomicLong(1000);
  private final AtomicInteger answered = new AtomicInteger();

  /** Number of the renewal, from 1 on, that ends its stream; 0 for none. */
  volatile int breaking;

  /** Number of the renewal that finds no lease; 0 for none. */
  volatile int gone;

  ServerServiceDefinition service() {
    return new FakeService("Lease")
        .unary(
            EtcdMethod.LEASE_GRANT,
            LeaseGrantRequest.getDefaultInstance(),
            LeaseGrantResponse.getDefaultInstance(),
            this::leaseGrant)
        .unary(
            EtcdMethod.LEASE_REVOKE,
            LeaseRevokeRequest.getDefaultInstance(),
            LeaseRevokeResponse.getDefaultInstance(),
            this::leaseRevoke)
        .streaming(
            EtcdMethod.LEASE_KEEP_ALIVE,
            LeaseKeepAliveRequest.getDefaultInstance(),
            LeaseKeepAliveResponse.getDefaultInstance(),
            this::leaseKeepAlive)
        .build();
  }

  private void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
    long id = ids.incrementAndGet();
    renewals.put(id, new AtomicInteger());
    out.onNext(LeaseGrantResponse.newBuilder().setID(id).setTTL(request.getTTL()).build());
    out.onCompleted();
  }

  private void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
    revoked.incrementAndGet();
    out.onNext(LeaseRevokeResponse.getDefaultInstance());
    out.onCompleted();
  }

  private StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> out) {
    streams.incrementAndGet();
    return new StreamObserver<>() {
      @Override
      public void onNext(LeaseKeepAliveRequest request) {
        int n = answered.incrementAndGet();
        if (n == breaking) {
          out.onError(Status.UNAVAILABLE.withDescription("so told").asRuntimeException());
          return;
        }
        AtomicInteger renewed = renewals.get(request.getID());
        int ttl = renewed == null || n == gone ? 0 : 60;
        if (renewed != null) {
          renewed.incrementAndGet();
        }
        out.onNext(LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(ttl).build());
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }
}
