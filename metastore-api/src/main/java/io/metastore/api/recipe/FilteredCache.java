package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.PrefixCache;
import io.metastore.api.WatchEvent;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.Arguments;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Cache that shows only some keys of another cache. Thread-safe. */
final class FilteredCache extends PrefixCache {
  private final PrefixCache all;
  private final Predicate<Bytes> shown;

  FilteredCache(PrefixCache all, Predicate<Bytes> shown) {
    this.all = all;
    this.shown = shown;
  }

  /** It equals another one for the same listener, so that the listener can be removed. */
  private record FilteredListener(Listener listener, Predicate<Bytes> shown) implements Listener {
    @Override
    public void changed(Change change) {
      List<WatchEvent> events =
          change.events().stream().filter(event -> shown.test(event.key())).toList();
      // The first change is a list, and is delivered even if it is empty.
      if (!events.isEmpty() || change.listed()) {
        listener.changed(new Change(change.revision(), events, change.listed()));
      }
    }

    @Override
    public void contactChanged(boolean inTouch) {
      listener.contactChanged(inTouch);
    }
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return all.get(key).filter(entry -> shown.test(entry.key()));
  }

  @Override
  public Optional<KeyValue> get(String key) {
    return all.get(key).filter(entry -> shown.test(entry.key()));
  }

  @Override
  public List<KeyValue> entries(String prefix) {
    return all.entries(prefix).stream().filter(entry -> shown.test(entry.key())).toList();
  }

  @Override
  public Snapshot snapshot() {
    Snapshot whole = all.snapshot();
    NavigableMap<Bytes, KeyValue> entries = new TreeMap<>(whole.entries());
    entries.keySet().removeIf(shown.negate());
    return new Snapshot(whole.revision(), Collections.unmodifiableNavigableMap(entries));
  }

  @Override
  public long revision() {
    return all.revision();
  }

  @Override
  public boolean awaitRevision(long revision, Duration timeout) throws InterruptedException {
    return all.awaitRevision(revision, timeout);
  }

  @Override
  public boolean isInTouch() {
    return all.isInTouch();
  }

  @Override
  public Optional<MetastoreException> failure() {
    return all.failure();
  }

  @Override
  public void addListener(Listener listener) {
    all.addListener(new FilteredListener(Arguments.present(listener, "listener"), shown));
  }

  @Override
  public void removeListener(Listener listener) {
    all.removeListener(new FilteredListener(Arguments.present(listener, "listener"), shown));
  }

  @Override
  public void close() {
    all.close();
  }
}
