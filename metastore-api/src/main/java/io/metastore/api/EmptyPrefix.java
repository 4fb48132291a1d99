package io.metastore.api;

/** Guard against the empty prefix, which is what a setting without a value gives. */
final class EmptyPrefix {
  private EmptyPrefix() {}

  static void refuse(Keys keys) {
    if (keys instanceof Keys.From(Bytes from) && from.isEmpty()) {
      throw new IllegalArgumentException(
          "the prefix is empty, and so selects all keys: if you mean that, use Keys.all()");
    }
  }
}
