package io.metastore.core.prefixquota;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RequestOp;
import io.metastore.core.mvcc.KeyRanges;
import io.metastore.core.mvcc.ReadState;
import io.metastore.core.mvcc.RecordPart;
import io.metastore.core.value.PackedPuts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decision whether the puts of a command fit their quotas, before the command changes anything.
 * Deletes need no room. They free keys for the puts beside them, but no bytes. Stateless.
 */
final class QuotaCheck {
  private static final String RAISE =
      "ask an administrator to raise the quota (`metastore quota set`)";

  /** What the puts of a command need of one quota. */
  private static final class Demand {
    private final List<byte[]> keys = new ArrayList<>();
    private long bytes;
  }

  private QuotaCheck() {}

  static void check(QuotaAccounts accounts, ReadState state, PutRequest put) {
    byte[] key = put.getKey().toByteArray();
    for (QuotaAccount quota = accounts.innermost(key); quota != null; quota = quota.outer()) {
      checkBytes(quota, state, bytes(state, key, put));
      if (quota.freeKeys() == 0) {
        checkKeys(quota, state, List.of(key), List.of());
      }
    }
  }

  static void check(QuotaAccounts accounts, ReadState state, List<RequestOp> operations) {
    // In the order of the operations, so that each member names the same quota.
    Map<QuotaAccount, Demand> demands = new LinkedHashMap<>();
    for (RequestOp op : operations) {
      if (op.hasRequestPut()) {
        byte[] key = op.getRequestPut().getKey().toByteArray();
        for (QuotaAccount quota = accounts.innermost(key); quota != null; quota = quota.outer()) {
          Demand demand = demands.computeIfAbsent(quota, first -> new Demand());
          demand.keys.add(key);
          demand.bytes += bytes(state, key, op.getRequestPut());
        }
      }
    }
    demands.forEach(
        (quota, demand) -> {
          checkBytes(quota, state, demand.bytes);
          if (demand.keys.size() > quota.freeKeys()) {
            checkKeys(quota, state, demand.keys, operations);
          }
        });
  }

  static boolean mayRefuse(QuotaAccounts accounts, List<RequestOp> operations, long bytes) {
    for (RequestOp op : operations) {
      byte[] key = op.getRequestPut().getKey().toByteArray();
      for (QuotaAccount quota = accounts.innermost(key); quota != null; quota = quota.outer()) {
        if (bytes > quota.freeBytes() || operations.size() > quota.freeKeys()) {
          return true;
        }
      }
    }
    return false;
  }

  private static long bytes(ReadState state, byte[] key, PutRequest put) {
    int valueLength =
        put.getIgnoreValue()
            ? state.current(key).orElseThrow().valueLength()
            : PackedPuts.valueLength(put);
    return QuotaAccount.versionBytes(key.length, valueLength);
  }

  private static void checkBytes(QuotaAccount quota, ReadState state, long bytes) {
    if (bytes <= quota.freeBytes()) {
      return;
    }
    QuotaStatus use = quota.status(state.compactedRevision());
    String remedy =
        bytes > use.getBytesMax()
            ? "write less, or " + RAISE
            : RAISE
                + ", or delete keys and wait for a compaction. Only a compaction frees bytes, and"
                + " it removes the old history of all prefixes";
    throw exceeded(
        use,
        use.getBytesMax() + " bytes and has " + use.getBytes(),
        " (" + use.getHistoryBytes() + " of them history), and this write needs " + bytes,
        remedy);
  }

  private static void checkKeys(
      QuotaAccount quota, ReadState state, List<byte[]> puts, List<RequestOp> operations) {
    long created =
        puts.stream().filter(key -> state.current(key, RecordPart.METADATA).isEmpty()).count();
    long excess = created - quota.freeKeys();
    if (excess <= 0) {
      return;
    }
    // A key that the command deletes and puts again is not freed.
    Set<byte[]> seen = new TreeSet<>(Arrays::compareUnsigned);
    seen.addAll(puts);
    long wanted = seen.size() + excess;
    for (RequestOp op : operations) {
      if (op.hasRequestDeleteRange()) {
        addDeleted(quota, state, op.getRequestDeleteRange(), seen, wanted);
      }
    }
    if (seen.size() < wanted) {
      QuotaStatus use = quota.status(state.compactedRevision());
      throw exceeded(
          use,
          use.getKeysMax() + " keys and has " + use.getKeys(),
          created == 1 ? "" : ", and this write creates " + created,
          "delete keys there, or " + RAISE);
    }
  }

  /** Adds keys of a quota that a delete removes to a set, until the set has the wanted size. */
  private static void addDeleted(
      QuotaAccount quota,
      ReadState state,
      DeleteRangeRequest delete,
      Set<byte[]> seen,
      long wanted) {
    KeyRange range = KeyRanges.covered(delete.getKey(), delete.getRangeEnd());
    if (Arrays.compareUnsigned(range.from(), quota.prefix()) < 0) {
      range = new KeyRange(quota.prefix(), range.to());
    }
    try (Cursor keys = state.view().scan(Keyspace.CURRENT, range, ScanDirection.FORWARD)) {
      while (seen.size() < wanted && keys.next() && quota.covers(keys.key())) {
        seen.add(keys.key());
      }
    }
  }

  private static MetastoreException exceeded(
      QuotaStatus use, String limit, String need, String remedy) {
    ByteString prefix = use.getPrefix();
    return MetastoreException.of(
        ErrorCode.QUOTA_EXCEEDED,
        ErrorCode.QUOTA_EXCEEDED.text()
            + ": the prefix \""
            + TextFormat.escapeBytes(prefix)
            + "\" may hold "
            + limit
            + need
            + "; "
            + remedy
            + (use.getComplete() ? "" : ". Its use is being counted, and may change"));
  }
}
