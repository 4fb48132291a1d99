package io.metastore.core.mvcc;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.message.LeaseCheckpointRequest;
import io.metastore.core.message.LeaseCheckpointResponse;
import io.metastore.core.message.LeaseGrantRequest;
import io.metastore.core.message.LeaseGrantResponse;
import io.metastore.core.message.LeaseRevokeRequest;
import io.metastore.core.message.LeaseRevokeResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.protocol.FixedTermGrants;

/**
 * Commands on leases, with their responses (behaviours 57 and 61 of the contract; etcd {@code
 * server/lease/lessor.go}). The headers of the responses have only the revision.
 *
 * <p>Belongs to the apply thread. The request already contains every value that could differ
 * between members, such as a random id or the shortest TTL.
 */
public final class LeaseCommands {
  private LeaseCommands() {}

  /**
   * Grants a lease.
   *
   * @throws MetastoreException if the id is in use
   */
  public static LeaseGrantResponse.Builder grant(MvccWriter writer, LeaseGrantRequest request) {
    if (LeaseTable.find(writer.view(), request.getID()).isPresent()) {
      throw MetastoreException.of(ErrorCode.LEASE_EXIST);
    }
    LeaseRecord lease = new LeaseRecord(request.getID(), request.getTTL(), 0);
    writer.leases().grant(lease, FixedTermGrants.isMarked(request));
    return LeaseGrantResponse.newBuilder()
        .setHeader(header(writer))
        .setID(request.getID())
        .setTTL(request.getTTL());
  }

  /**
   * Revokes a lease and deletes its keys, in key order and in one revision. A lease without keys
   * does not change the revision.
   *
   * @throws MetastoreException if there is no such lease
   */
  public static LeaseRevokeResponse.Builder revoke(MvccWriter writer, LeaseRevokeRequest request) {
    long id = request.getID();
    if (LeaseTable.find(writer.view(), id).isEmpty()) {
      throw MetastoreException.of(ErrorCode.LEASE_NOT_FOUND);
    }
    LeaseTable.forEachPiece(
        writer.view(),
        id,
        keys -> {
          writer.prefetch(records -> keys.forEach(records::addKey));
          for (byte[] key : keys) {
            writer.countDelete();
            writer.delete(key, attached(writer, key, id));
          }
        });
    writer.leases().revoke(id);
    return LeaseRevokeResponse.newBuilder().setHeader(header(writer));
  }

  private static KeyRecord attached(MvccWriter writer, byte[] key, long id) {
    return writer
        .current(key)
        .filter(record -> record.lease() == id)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "a key is attached to lease "
                        + Long.toHexString(id)
                        + " whose record does not say so"));
  }

  /** Records the time left of leases. Leases that no longer exist are ignored. */
  public static LeaseCheckpointResponse.Builder checkpoint(
      MvccWriter writer, LeaseCheckpointRequest request) {
    request
        .getCheckpointsList()
        .forEach(
            checkpoint ->
                LeaseTable.find(writer.view(), checkpoint.getID())
                    .ifPresent(
                        lease -> writer.leases().checkpoint(lease, checkpoint.getRemainingTTL())));
    return LeaseCheckpointResponse.newBuilder().setHeader(header(writer));
  }

  private static ResponseHeader header(MvccWriter writer) {
    return ResponseHeader.newBuilder().setRevision(writer.revisionToRead()).build();
  }
}
