package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;

/** Words for a selection of keys, in messages. */
public final class KeysText {
  private KeysText() {}

  /** Returns words such as "the prefix /app/". */
  public static String of(Keys keys) {
    return switch (keys) {
      case Keys.One(Bytes key) -> "the key " + key;
      case Keys.From(Bytes from) ->
          from.isEmpty() || keys.equals(Keys.all()) ? "all keys" : "the keys from " + from;
      case Keys.Between(Bytes from, Bytes to) ->
          keys.equals(Keys.prefix(from))
              ? "the prefix " + from
              : "the keys from " + from + " to " + to;
    };
  }
}
