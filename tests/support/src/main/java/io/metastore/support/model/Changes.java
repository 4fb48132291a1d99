package io.metastore.support.model;

import io.metastore.support.model.Command.Delete;
import io.metastore.support.model.Command.Put;
import io.metastore.support.model.Command.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keys and events of a running command, whose changes all have one revision. */
final class Changes {
  private final Model model;
  private final SortedMap<String, KeyState> keys;
  private final List<KeyChange> events = new ArrayList<>();

  Changes(Model model) {
    this.model = model;
    this.keys = new TreeMap<>(model.keys(model.revision()));
  }

  /** Returns all live keys. */
  SortedMap<String, KeyState> keys() {
    return keys;
  }

  /** Returns the events so far, in order. */
  List<KeyChange> events() {
    return events;
  }

  /** Returns the revision that the command sees: the next one once it has changed something. */
  long revision() {
    return events.isEmpty() ? model.revision() : next();
  }

  private long next() {
    return model.revision() + 1;
  }

  Answer range(Range range) {
    boolean newest = range.revision() <= 0 || range.revision() == revision();
    return Ranges.of(
        range, newest ? keys.values() : model.keys(range.revision()).values(), revision());
  }

  Answer put(Put put) {
    Optional<KeyState> old = Optional.ofNullable(keys.get(put.key()));
    KeyState written =
        new KeyState(
            put.key(),
            put.ignoreValue() ? old.orElseThrow().value() : put.value(),
            old.map(KeyState::create).orElse(next()),
            next(),
            old.map(KeyState::version).orElse(0L) + 1,
            put.ignoreLease() ? old.orElseThrow().lease() : put.lease());
    keys.put(put.key(), written);
    // A put that creates a key has no previous state, even after a delete in the same revision.
    boolean create = written.create() == written.mod();
    events.add(KeyChange.put(written, create ? null : previous(put.key())));
    return new Answer.Stored(next(), put.prevKv() ? old : Optional.empty());
  }

  Answer delete(Delete delete) {
    List<KeyState> deleted =
        keys.values().stream().filter(key -> delete.keys().contains(key.key())).toList();
    deleted.forEach(key -> remove(key.key()));
    return new Answer.Deleted(revision(), deleted.size(), delete.prevKv() ? deleted : List.of());
  }

  /** Deletes a live key. */
  void remove(String key) {
    keys.remove(key);
    events.add(KeyChange.delete(key, next(), previous(key)));
  }

  /** Returns the key before this revision, which watchers receive, not before this change. */
  private @Nullable KeyState previous(String key) {
    return model.keys(model.revision()).get(key);
  }
}
