package io.metastore.app.config;

import io.metastore.app.auth.TokenKey;
import java.util.Optional;

/**
 * Settings of the authentication of clients.
 *
 * @param tokenKey key of signed tokens; empty for random tokens, which all members store
 * @param bcryptCost cost of the hashes of new passwords
 * @param failedLoginsMax failed logins per minute of one user or address; 0 for no limit
 */
public record AuthOptions(Optional<TokenKey> tokenKey, int bcryptCost, int failedLoginsMax) {
  /** Returns the defaults. */
  public static AuthOptions defaults() {
    try {
      return AuthSettings.options(Resolution.ofDefaults());
    } catch (ConfigException e) {
      throw new IllegalStateException("a default is not valid", e);
    }
  }
}
