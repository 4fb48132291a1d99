package io.metastore.app.config.value;

/** Minimum severity of the messages that are logged. */
public enum LogLevel {
  DEBUG,
  INFO,
  WARN,
  ERROR
}
