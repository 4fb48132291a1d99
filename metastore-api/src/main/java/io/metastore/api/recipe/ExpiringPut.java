package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.host.Arguments;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * Put with a time to live, on a lease of its own.
 *
 * <p>A key that is written every second with a TTL of a day would leave 86,400 empty leases, so
 * each put revokes the lease of the put that it replaces. It must not revoke a lease that a program
 * renews for other purposes. The id tells them apart, in any client and without a further key: its
 * upper half is random, and its lower half is a checksum of the upper half and the key.
 */
final class ExpiringPut {
  private ExpiringPut() {}

  static PutResult run(Metastore store, Put put, Duration ttl) {
    if (Arguments.present(put, "put").key().isEmpty()) {
      throw new IllegalArgumentException("key must not be empty");
    }
    if (!put.lease().equals(OptionalLong.of(0))) {
      throw new IllegalArgumentException("put must not have a lease as well as a ttl");
    }
    int random = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
    long lease = store.grantLease(leaseId(random, put.key()), Arguments.ttl(ttl));
    PutResult result;
    try {
      result = store.put(put.withLease(lease).returningPrevious());
    } catch (RefusedException | UnavailableException e) {
      // Not after an unknown outcome: the key may be on the lease then.
      revokeIfEmpty(store, lease);
      throw e;
    }
    long replaced = result.previous().map(KeyValue::lease).orElse(0L);
    if (replaced != 0 && replaced == leaseId((int) (replaced >>> Integer.SIZE), put.key())) {
      revokeIfEmpty(store, replaced);
    }
    return put.returnsPrevious() ? result : new PutResult(result.revision(), Optional.empty());
  }

  private static long leaseId(int random, Bytes key) {
    CRC32C checksum = new CRC32C();
    checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(random).flip());
    checksum.update(key.asByteBuffer());
    return ((long) random << Integer.SIZE) | checksum.getValue();
  }

  private static void revokeIfEmpty(Metastore store, long lease) {
    try {
      if (store.leaseStatus(lease).filter(status -> status.keys().isEmpty()).isPresent()) {
        store.revokeLease(lease);
      }
    } catch (MetastoreException e) {
      // Nobody renews the lease, so it ends by its TTL. The caller needs the outcome of the put.
    }
  }
}
