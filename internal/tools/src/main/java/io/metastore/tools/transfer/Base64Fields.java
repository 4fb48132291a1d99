package io.metastore.tools.transfer;

/** The plain fields of a file of keys that are in Base64. */
public enum Base64Fields {
  /** The form of the file tells. */
  AUTO,
  /** Keys and values are text. */
  NONE,
  /** As in Consul's exports. */
  VALUES,
  /** As in etcd's exports. */
  ALL
}
