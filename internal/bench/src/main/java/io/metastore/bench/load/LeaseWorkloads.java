package io.metastore.bench.load;

import io.metastore.bench.client.EtcdMethod;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseKeepAliveRequest;
import io.metastore.core.message.LeaseKeepAliveResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/** Workloads on one set of leases: it is granted once, renewed in turns, and revoked once. */
public final class LeaseWorkloads {
  private static final String GONE = "lease is gone";
  private static final String OTHER = "answer to another lease's renewal";

  private final AtomicLongArray ids;
  private final long ttlSeconds;

  public LeaseWorkloads(int leases, long ttlSeconds) {
    this.ids = new AtomicLongArray(leases);
    this.ttlSeconds = ttlSeconds;
  }

  private long id(long number) {
    return ids.get((int) (number % ids.length()));
  }

  /** Returns grants of all leases, which must be complete before the other workloads begin. */
  public Workload grant() {
    return new Workload(EtcdMethod.LEASE_GRANT) {
      @Override
      byte[] request(long number) {
        return LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
      }

      @Override
      Optional<String> error(long number, byte[] response) throws IOException {
        ids.set((int) number, LeaseGrantResponse.parseFrom(response).getID());
        return Optional.empty();
      }
    };
  }

  /** Returns renewals of the leases in turns, as messages on a stream. */
  public Workload renew() {
    return new Workload(EtcdMethod.LEASE_KEEP_ALIVE) {
      @Override
      byte[] request(long number) {
        return LeaseKeepAliveRequest.newBuilder().setID(id(number)).build().toByteArray();
      }

      @Override
      Optional<String> error(long number, byte[] response) throws IOException {
        LeaseKeepAliveResponse renewed = LeaseKeepAliveResponse.parseFrom(response);
        if (renewed.getID() != id(number)) {
          return Optional.of(OTHER);
        }
        return renewed.getTTL() > 0 ? Optional.empty() : Optional.of(GONE);
      }
    };
  }

  /** Returns revocations of all leases. */
  public Workload revoke() {
    return new Workload(EtcdMethod.LEASE_REVOKE) {
      @Override
      byte[] request(long number) {
        return LeaseRevokeRequest.newBuilder().setID(id(number)).build().toByteArray();
      }

      @Override
      Optional<String> error(long number, byte[] response) {
        return Optional.empty();
      }
    };
  }
}
