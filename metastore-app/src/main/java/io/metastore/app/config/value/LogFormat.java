package io.metastore.app.config.value;

/** Format of a log line. */
public enum LogFormat {
  /** For people: time, level, message, key=value pairs. */
  CONSOLE,
  /** For programs: one JSON object per line, with etcd's keys. */
  JSON
}
