package io.metastore.api;

/** Makes the compiler add {@code cause} with the return type that it had in earlier releases. */
sealed interface FormerFailed permits WatchOutcome.Failed {
  @SuppressWarnings("deprecation") // the former return type
  MetastoreException cause();
}
