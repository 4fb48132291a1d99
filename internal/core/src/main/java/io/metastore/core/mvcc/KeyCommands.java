package io.metastore.core.mvcc;

import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.DeleteRangeResponse;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.PutResponse;
import io.metastore.core.message.ResponseHeader;
import io.metastore.core.value.PackedPuts;
import io.metastore.core.value.PackedValue;
import java.util.Optional;

/**
 * Commands on keys: put and delete, with their responses. The headers of the responses have only
 * the revision; the answering member adds the rest.
 *
 * <p>Belongs to the apply thread. Source: etcd {@code server/etcdserver/txn/}.
 */
public final class KeyCommands {
  private KeyCommands() {}

  /** Returns the reason why a put is impossible on a state; empty if it is possible. */
  public static Optional<ErrorCode> refusal(ReadState state, PutRequest request) {
    if (request.getLease() != 0 && LeaseTable.find(state.view(), request.getLease()).isEmpty()) {
      return Optional.of(ErrorCode.LEASE_NOT_FOUND);
    }
    return lacksKey(state, request) ? Optional.of(ErrorCode.KEY_NOT_FOUND) : Optional.empty();
  }

  /** Returns true if a put keeps the value or the lease of its key. */
  public static boolean needsKey(PutRequest request) {
    return request.getIgnoreValue() || request.getIgnoreLease();
  }

  /** Returns true if a put needs its key to exist, and it does not. */
  private static boolean lacksKey(ReadState state, PutRequest request) {
    return needsKey(request)
        && state.current(request.getKey().toByteArray(), RecordPart.METADATA).isEmpty();
  }

  /** Applies a put that {@link #refusal} does not refuse. The response has no {@code prev_kv}. */
  public static PutResponse.Builder put(MvccWriter writer, PutRequest request) {
    byte[] key = request.getKey().toByteArray();
    Optional<KeyRecord> previous = writer.current(key);
    long lease = request.getIgnoreLease() ? previous.orElseThrow().lease() : request.getLease();
    Optional<PackedValue> packed = PackedPuts.packed(request);
    if (request.getIgnoreValue()) {
      KeyRecord old = previous.orElseThrow();
      writer.put(key, old, SeparateValues.value(writer.view(), key, old), lease);
    } else if (packed.isPresent()) {
      writer.put(key, previous.orElse(null), packed.get(), lease);
    } else {
      writer.put(key, previous.orElse(null), request.getValue(), lease);
    }

    return PutResponse.newBuilder().setHeader(header(writer));
  }

  /** Returns true if a delete covers a key. */
  public static boolean covers(DeleteRangeRequest request, ByteString key) {
    return KeyRanges.isSingle(request.getRangeEnd())
        ? request.getKey().equals(key)
        : KeyRanges.of(request.getKey(), request.getRangeEnd()).contains(key.toByteArray());
  }

  /**
   * Applies a delete, and returns its response without {@code prev_kvs}. Deleting nothing is a
   * success and does not change the revision.
   */
  public static DeleteRangeResponse.Builder deleteRange(
      MvccWriter writer, DeleteRangeRequest request) {
    writer.countDelete();
    long count =
        KeyRanges.isSingle(request.getRangeEnd())
            ? deleteOne(writer, request.getKey().toByteArray())
            : PiecewiseScan.forEach(
                writer.view(),
                Keyspace.CURRENT,
                KeyRanges.of(request.getKey(), request.getRangeEnd()),
                (key, record) -> writer.delete(key, KeyRecord.decode(record)));
    return DeleteRangeResponse.newBuilder().setHeader(header(writer)).setDeleted(count);
  }

  private static long deleteOne(MvccWriter writer, byte[] key) {
    Optional<KeyRecord> existing = writer.current(key);
    existing.ifPresent(record -> writer.delete(key, record));
    return existing.isPresent() ? 1 : 0;
  }

  private static ResponseHeader header(MvccWriter writer) {
    return ResponseHeader.newBuilder().setRevision(writer.revisionToRead()).build();
  }
}
