package io.metastore.backup.bolt;

import java.io.IOException;

/** Iteration over sorted entries. Starts before the first one. Belongs to one thread. */
interface EntryCursor {
  /** Moves to the next entry. Returns false if there is none. */
  boolean next() throws IOException;

  /** Returns the key of the current entry. */
  byte[] key();

  /** Returns the size of the current value, which is not read for it. */
  int valueBytes();

  /** Reads the value of the current entry, or the shorter reference to it. May be called once. */
  byte[] value() throws IOException;
}
