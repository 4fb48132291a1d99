package io.metastore.tools.migrate;

import com.google.protobuf.ByteString;
import io.metastore.client.RemoteCluster;
import io.metastore.core.message.KeyValue;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.message.RangeResponse;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.util.Iterator;
import java.util.zip.CRC32C;

/**
 * Comparison of all keys of two clusters at one revision, page by page: names, values, revisions,
 * versions and leases.
 *
 * @param revision the revision at which both are read
 */
record Comparison(RemoteCluster source, RemoteCluster copy, long revision) {
  private static final int KEYS_FIRST = 1000;
  private static final int KEYS_MAX = 20_000;
  private static final long PAGE_BYTES = 4L << 20;

  /**
   * Result of a comparison.
   *
   * @param keys number of keys that were compared
   * @param hash CRC-32C of them, which is the same in both clusters if they are equal
   * @param difference the first difference; empty if there is none
   */
  record Result(long keys, int hash, String difference) {
    boolean isEqual() {
      return difference.isEmpty();
    }
  }

  Result run() throws IOException, InterruptedException {
    CRC32C hash = new CRC32C();
    long keys = 0;
    ByteString from = AllKeys.FIRST;
    long limit = KEYS_FIRST;
    while (true) {
      RangeRequest page =
          RangeRequest.newBuilder()
              .setKey(from)
              .setRangeEnd(AllKeys.FIRST)
              .setRevision(revision)
              .setLimit(limit)
              .build();
      RangeResponse ours = copy.call(Call.RANGE, page);
      RangeResponse theirs = source.call(Call.RANGE, page);
      if (!ours.getKvsList().equals(theirs.getKvsList()) || ours.getMore() != theirs.getMore()) {
        return new Result(keys, (int) hash.getValue(), difference(theirs, ours));
      }
      theirs.getKvsList().forEach(key -> hash.update(key.toByteArray()));
      keys += theirs.getKvsCount();
      if (!theirs.getMore()) {
        return new Result(keys, (int) hash.getValue(), "");
      }
      from = theirs.getKvs(theirs.getKvsCount() - 1).getKey().concat(AllKeys.FIRST);
      long bytes = Math.max(1, theirs.getSerializedSize());
      limit = Math.clamp(limit * PAGE_BYTES / bytes, 1, KEYS_MAX);
    }
  }

  private static String difference(RangeResponse theirs, RangeResponse ours) {
    Iterator<KeyValue> copied = ours.getKvsList().iterator();
    for (KeyValue key : theirs.getKvsList()) {
      KeyValue other = copied.hasNext() ? copied.next() : KeyValue.getDefaultInstance();
      if (!key.equals(other)) {
        return "the source has " + text(key) + ", the new cluster " + text(other);
      }
    }
    return copied.hasNext()
        ? "only the new cluster has " + text(copied.next())
        : "the number of keys differs";
  }

  private static String text(KeyValue key) {
    return key.getKey().isEmpty()
        ? "no more keys"
        : "%s (created at %d, changed at %d, version %d, lease %x, %d bytes)"
            .formatted(
                key.getKey().toStringUtf8(),
                key.getCreateRevision(),
                key.getModRevision(),
                key.getVersion(),
                key.getLease(),
                key.getValue().size());
  }
}
