package io.metastore.support.model;

/**
 * State of a live key at a revision.
 *
 * @param key the key, with one character for each byte
 * @param value the value, with one character for each byte
 * @param create the revision at which the key was created
 * @param mod the revision of the last put
 * @param version the number of puts since the key was created
 * @param lease 0 for none
 */
public record KeyState(String key, String value, long create, long mod, long version, long lease) {
  /** Returns this state without the value. */
  KeyState withoutValue() {
    return new KeyState(key, "", create, mod, version, lease);
  }
}
