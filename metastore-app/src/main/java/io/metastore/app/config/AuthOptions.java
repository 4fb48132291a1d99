package io.metastore.app.config;

import io.metastore.app.auth.TokenKey;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of the authentication of clients.
 *
 * @param tokenKey key of signed tokens; empty for random tokens, which all members store
 * @param bcryptCost cost of the hashes of new passwords
 * @param failedLoginsMax failed logins per minute of one user or address; 0 for no limit
 * @param rootPasswordFile file with the password of root, for a cluster that has never had users
 */
public record AuthOptions(
    Optional<TokenKey> tokenKey,
    int bcryptCost,
    int failedLoginsMax,
    Optional<Path> rootPasswordFile) {
  /** Returns the defaults. */
  public static AuthOptions defaults() {
    try {
      return AuthSettings.options(Resolution.ofDefaults());
    } catch (ConfigException e) {
      throw new IllegalStateException("a default is not valid", e);
    }
  }
}
