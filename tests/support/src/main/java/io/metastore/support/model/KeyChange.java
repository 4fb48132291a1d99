package io.metastore.support.model;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Change of a key, as a watcher receives it.
 *
 * @param put false for a delete
 * @param key the key after the change; after a delete only its name and the revision
 * @param previous the key before the event's revision, if it was live and the watch requests it
 */
public record KeyChange(boolean put, KeyState key, Optional<KeyState> previous) {
  /** Returns the event of a put. */
  static KeyChange put(KeyState key, @Nullable KeyState previous) {
    return new KeyChange(true, key, Optional.ofNullable(previous));
  }

  /** Returns the event of a delete. */
  static KeyChange delete(String key, long revision, @Nullable KeyState previous) {
    return new KeyChange(
        false, new KeyState(key, "", 0, revision, 0, 0), Optional.ofNullable(previous));
  }

  /** Returns the revision of the change. */
  public long revision() {
    return key.mod();
  }

  /** Returns the event without the previous state of the key. */
  public KeyChange withoutPrevious() {
    return new KeyChange(put, key, Optional.empty());
  }
}
