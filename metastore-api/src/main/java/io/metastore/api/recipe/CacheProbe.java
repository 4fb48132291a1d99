package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.Range.Revisions;
import io.metastore.api.RangeResult;

/**
 * Result of one linearizable read that shows how current a cache is. A silent watch proves nothing:
 * the keys may be unchanged, or the connection dead.
 *
 * @param mark the state of the cache before the read
 * @param askedNanos the time before the read, by {@link System#nanoTime()}
 * @param revision the revision of the store
 * @param same true if the read proves that the store has the same entries as the cache had
 */
record CacheProbe(CacheContents.Mark mark, long askedNanos, long revision, boolean same) {
  /** Reads only the store's revision. It asks for one of the keys, which the user may read. */
  static CacheProbe ofRevision(Metastore store, Keys keys, CacheContents contents) {
    CacheContents.Mark mark = contents.mark();
    long asked = System.nanoTime();
    long revision = store.range(Range.of(first(keys)).countOnly()).revision();
    return new CacheProbe(mark, asked, revision, revision == mark.revision());
  }

  private static Bytes first(Keys keys) {
    Bytes start =
        switch (keys) {
          case Keys.One one -> one.key();
          case Keys.Between between -> between.from();
          case Keys.From from -> from.from();
        };
    return start.isEmpty() ? first(Keys.all()) : start;
  }

  /**
   * Compares the cache with the store, which must visit all the keys for that.
   *
   * <p>If no key was written after the cache's revision, the store has no entry that the cache
   * lacks. If the numbers of keys are equal too, the cache has none that the store lacks.
   */
  static CacheProbe ofAllKeys(Metastore store, Keys keys, CacheContents contents) {
    CacheContents.Mark mark = contents.mark();
    long asked = System.nanoTime();
    RangeResult newer =
        store.range(
            Range.of(keys).modifiedIn(new Revisions(mark.revision() + 1, 0)).keysOnly().limit(1));
    boolean same = newer.entries().isEmpty() && newer.count() == mark.size();
    return new CacheProbe(mark, asked, newer.revision(), same);
  }

  /** Returns true if the store has lost revisions that the cache has seen. */
  boolean wentBack() {
    return revision < mark.revision();
  }
}
