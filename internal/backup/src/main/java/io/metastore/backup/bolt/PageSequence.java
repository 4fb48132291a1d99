package io.metastore.backup.bolt;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sequence of all pages of a file after the meta pages: the trees of all buckets, then the root
 * bucket. It advances by one entry at a time.
 *
 * <p>Belongs to one thread.
 */
final class PageSequence {
  private final PageOutput output;
  private final @Nullable BinaryOperator<byte[]> values;
  private final Iterator<Map.Entry<String, EntrySorter>> buckets;
  private final BucketBuilder root;
  private @Nullable Bucket bucket;
  private long rootPage;

  /** Bucket whose pages are being made. */
  private static final class Bucket {
    private final byte[] name;
    private final EntryCursor entries;
    private final BucketBuilder tree;
    private byte @Nullable [] last;

    Bucket(String name, EntryCursor entries, BucketBuilder tree) {
      this.name = name.getBytes(StandardCharsets.UTF_8);
      this.entries = entries;
      this.tree = tree;
    }

    /** Adds the next entry to the tree. Returns false if there is none. */
    boolean advance(@Nullable BinaryOperator<byte[]> values) throws IOException {
      Element entry = entries.next();
      if (entry == null) {
        return false;
      }
      byte[] key = entry.key();
      if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
        throw new IllegalStateException(
            "bucket " + new String(name, StandardCharsets.UTF_8) + " has two entries with one key");
      }
      last = key;
      int size = entry.valueBytes();
      if (values == null) {
        tree.add(entry);
        return true;
      }
      byte[] stored = entry.value();
      byte[] value = stored.length == size ? stored : values.apply(key, stored);
      if (value.length != size) {
        throw new IllegalStateException("a value has " + value.length + " bytes, not " + size);
      }
      tree.add(Element.entry(key, value));
      return true;
    }
  }

  /**
   * Creates a sequence that has not produced any page.
   *
   * @param buckets contents of the file, by name
   * @param output receives the pages
   * @param values returns the value for a key and a reference; null if only the sizes of the values
   *     are needed
   */
  PageSequence(
      SortedMap<String, EntrySorter> buckets,
      PageOutput output,
      @Nullable BinaryOperator<byte[]> values) {
    this.buckets = buckets.entrySet().iterator();
    this.output = output;
    this.values = values;
    this.root = new BucketBuilder(output);
  }

  /** Processes the next entry. Returns false when all pages are complete. */
  boolean advance() throws IOException {
    Bucket current = bucket;
    if (current != null) {
      if (!current.advance(values)) {
        root.add(Element.bucket(current.name, current.tree.finish()));
        bucket = null;
      }
      return true;
    }
    if (buckets.hasNext()) {
      Map.Entry<String, EntrySorter> next = buckets.next();
      EntryCursor entries = next.getValue().read(/* withValues= */ values != null);
      bucket = new Bucket(next.getKey(), entries, new BucketBuilder(output));
      return true;
    }
    if (rootPage == 0) {
      rootPage = root.finish();
      return true;
    }
    return false;
  }

  /** Returns the page of the root bucket; 0 until it is written. */
  long rootPage() {
    return rootPage;
  }
}
