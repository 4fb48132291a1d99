package io.metastore.core.apply;

import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.QuotaStatus;
import io.metastore.core.message.RequestOp;
import io.metastore.core.mvcc.KeyCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** All versions that readers have ever seen, and a recount of quotas by the manual's rule. */
final class QuotaOracle {
  private record Version(long revision, long bytes, boolean deleted) {}

  private final Map<String, List<Version>> history = new TreeMap<>();
  private Map<String, KeyValue> live = new TreeMap<>();

  private static long bytes(String key, int valueLength) {
    return 32L + key.length() + valueLength;
  }

  /** Notes the keys that a reader sees after a command. */
  void observe(long revision, List<KeyValue> keys) {
    Map<String, KeyValue> now = new TreeMap<>();
    keys.forEach(kv -> now.put(kv.getKey().toStringUtf8(), kv));
    now.forEach(
        (key, kv) -> {
          if (!kv.equals(live.get(key))) {
            add(key, new Version(revision, bytes(key, kv.getValue().size()), false));
          }
        });
    live.keySet().stream()
        .filter(key -> !now.containsKey(key))
        .forEach(key -> add(key, new Version(revision, bytes(key, 0), true)));
    live = now;
  }

  private void add(String key, Version version) {
    history.computeIfAbsent(key, first -> new ArrayList<>()).add(version);
  }

  boolean exists(String key) {
    return live.containsKey(key);
  }

  /** Returns a quota with its true use. */
  QuotaStatus recount(QuotaStatus quota, long mark) {
    QuotaStatus.Builder use = quota.toBuilder().clearBytes().clearHistoryBytes().clearKeys();
    history.forEach(
        (key, versions) -> {
          for (int i = 0; covers(quota, key) && i < versions.size(); i++) {
            Version version = versions.get(i);
            boolean last = i == versions.size() - 1;
            boolean readAtMark =
                !version.deleted() && (last || versions.get(i + 1).revision() > mark);
            if (version.revision() >= mark || readAtMark) {
              boolean isLive = last && !version.deleted();
              use.setBytes(use.getBytes() + version.bytes())
                  .setHistoryBytes(use.getHistoryBytes() + (isLive ? 0 : version.bytes()))
                  .setKeys(use.getKeys() + (isLive ? 1 : 0));
            }
          }
        });
    return use.build();
  }

  private static boolean covers(QuotaStatus quota, String key) {
    return key.startsWith(quota.getPrefix().toStringUtf8());
  }

  /** Returns true if operations would take a complete quota beyond a limit. */
  boolean exceeds(QuotaStatus quota, List<RequestOp> operations) {
    Set<String> after = new TreeSet<>(live.keySet());
    long bytes = 0;
    for (RequestOp op : operations) {
      if (op.hasRequestPut()) {
        PutRequest put = op.getRequestPut();
        String key = put.getKey().toStringUtf8();
        after.add(key);
        KeyValue old = live.getOrDefault(key, KeyValue.getDefaultInstance());
        int length = (put.getIgnoreValue() ? old.getValue() : put.getValue()).size();
        bytes += covers(quota, key) ? bytes(key, length) : 0;
      } else {
        DeleteRangeRequest delete = op.getRequestDeleteRange();
        live.values().stream()
            .filter(kv -> KeyCommands.covers(delete, kv.getKey()))
            .forEach(kv -> after.remove(kv.getKey().toStringUtf8()));
      }
    }
    long keys = after.stream().filter(key -> covers(quota, key)).count();
    return (quota.getBytesMax() > 0 && bytes > 0 && quota.getBytes() + bytes > quota.getBytesMax())
        || (quota.getKeysMax() > 0 && keys > Math.max(quota.getKeys(), quota.getKeysMax()));
  }
}
