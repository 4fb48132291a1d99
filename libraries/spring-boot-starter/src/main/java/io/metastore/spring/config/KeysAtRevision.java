package io.metastore.spring.config;

import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.util.List;
import java.util.Map;

/**
 * Reads of the imports at one revision, so that a transaction over several imports is one change.
 * Used by one thread.
 */
final class KeysAtRevision {
  private final Metastore store;
  private final Map<String, PrefixCache> caches;

  // Set by the first read; 0 before it.
  private long revision;

  KeysAtRevision(Metastore store, Map<String, PrefixCache> caches) {
    this.store = store;
    this.caches = caches;
  }

  /** Returns the entries with the prefix of an import. */
  List<KeyValue> read(ConfigImport location) {
    PrefixCache cache = caches.get(location.prefix());
    // Several caches are at different revisions.
    if (revision == 0 && cache != null && caches.size() == 1) {
      PrefixCache.Snapshot snapshot = cache.snapshot();
      revision = snapshot.revision();
      return List.copyOf(snapshot.entries().values());
    }
    Range range = Range.of(Keys.prefix(location.prefix()));
    try {
      RangeResult result = store.range(revision == 0 ? range : range.at(revision));
      if (revision == 0) {
        revision = result.revision();
      }
      return result.entries();
    } catch (RefusedException e) {
      if (e.code() == ErrorCode.PERMISSION_DENIED && cache == null) {
        throw FirstRead.refused(location, e);
      }
      throw e;
    }
  }

  long revision() {
    return revision;
  }
}
