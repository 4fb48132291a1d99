package io.metastore.app.config.value;

/** Level of detail of {@code /metrics}. */
public enum MetricsDetail {
  /** Everything except the time that calls take. */
  BASIC,
  /** Also the time that calls take. */
  EXTENSIVE
}
