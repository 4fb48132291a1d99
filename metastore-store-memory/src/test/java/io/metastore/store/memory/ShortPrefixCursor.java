package io.metastore.store.memory;

import io.metastore.api.storage.Cursor;

/** Cursor whose prefixes are empty until the whole value has been read. */
final class ShortPrefixCursor implements Cursor {
  private final Cursor cursor;
  // Belongs to the thread that uses the cursor.
  private boolean valueRead;

  ShortPrefixCursor(Cursor cursor) {
    this.cursor = cursor;
  }

  @Override
  public boolean next() {
    valueRead = false;
    return cursor.next();
  }

  @Override
  public byte[] key() {
    return cursor.key();
  }

  @Override
  public byte[] value() {
    valueRead = true;
    return cursor.value();
  }

  @Override
  public byte[] valuePrefix(int length) {
    byte[] value = cursor.value();
    return valueRead ? value : new byte[0];
  }

  @Override
  public void close() {
    cursor.close();
  }
}
