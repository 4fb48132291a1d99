package io.metastore.backup.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Builder of a bbolt file from entries in any order.
 *
 * <p>It sorts the entries, with temporary files as large as they are if they do not fit in memory.
 * Then it reads them twice: the first time it only counts the pages, because the first pages of a
 * file contain their number; the second time it makes them, while the {@linkplain #open file} is
 * read.
 *
 * <p>Belongs to one thread at a time. Closing it removes the temporary files.
 */
public final class BoltFileBuilder implements Closeable {
  private final SortedMap<String, EntrySorter> buckets = new TreeMap<>();

  /**
   * Creates a builder without entries.
   *
   * @param names names of the buckets
   * @param temporary folder for temporary files, which exists
   * @param memoryMax largest size in bytes of the entries of a bucket in memory
   */
  public BoltFileBuilder(Collection<String> names, Path temporary, long memoryMax) {
    names.forEach(name -> buckets.put(name, new EntrySorter(temporary, memoryMax)));
  }

  /**
   * Adds an entry. The arrays must not be changed afterwards.
   *
   * @param key not empty, and different from all others of the bucket
   */
  public void put(String bucket, byte[] key, byte[] value) throws IOException {
    entries(bucket, key).add(key, value.length, value);
  }

  /**
   * Adds an entry whose value is fetched when its page is made, and takes no room until then.
   *
   * @param reference shorter than the value
   */
  public void putReference(String bucket, byte[] key, int valueBytes, byte[] reference)
      throws IOException {
    if (reference.length >= valueBytes) {
      throw new IllegalArgumentException(reference.length + " bytes refer to " + valueBytes);
    }
    entries(bucket, key).add(key, valueBytes, reference);
  }

  private EntrySorter entries(String bucket, byte[] key) {
    EntrySorter entries = buckets.get(bucket);
    if (entries == null || key.length == 0) {
      throw new IllegalArgumentException("no bucket " + bucket + ", or an empty key");
    }
    return entries;
  }

  /**
   * Returns the file. Nothing may be added afterwards. The builder must stay open meanwhile.
   *
   * @param values returns the value for a key and its reference
   */
  public BoltFilePages open(BinaryOperator<byte[]> values) throws IOException {
    for (EntrySorter entries : buckets.values()) {
      entries.finish();
    }
    PageOutput counter = new PageOutput();
    PageSequence pages = new PageSequence(buckets, counter, null);
    while (pages.advance()) {
      // The counter has all that is needed.
    }
    PageOutput.Encoder encoder = new PageOutput.Encoder();
    for (int meta = 0; meta < 2; meta++) {
      encoder.encoded().add(BoltFormat.metaPage(meta, pages.rootPage(), counter.pages()));
    }
    return new BoltFilePages(
        counter.pages() * BoltFormat.PAGE_BYTES,
        new PageSequence(buckets, encoder, values),
        encoder.encoded());
  }

  @Override
  public void close() throws IOException {
    IOException failure = null;
    for (EntrySorter entries : buckets.values()) {
      try {
        entries.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
