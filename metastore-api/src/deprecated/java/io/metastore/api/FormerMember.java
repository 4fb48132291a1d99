package io.metastore.api;

import java.time.Duration;

/** Methods that {@link OpenOptions.Member} had in earlier releases. */
sealed interface FormerMember permits OpenOptions.Member {
  OpenOptions.Elections elections();

  /**
   * @deprecated use {@code elections().heartbeatInterval()}
   */
  @Deprecated
  default Duration heartbeatInterval() {
    return elections().heartbeatInterval();
  }

  /**
   * @deprecated use {@code elections().electionTimeout()}
   */
  @Deprecated
  default Duration electionTimeout() {
    return elections().electionTimeout();
  }
}
