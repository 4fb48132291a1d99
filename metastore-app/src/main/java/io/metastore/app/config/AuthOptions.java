package io.metastore.app.config;

import io.metastore.app.auth.PasswordFile;
import io.metastore.app.auth.TokenKey;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of the authentication of clients.
 *
 * @param tokenKey key of signed tokens; empty for random tokens, which all members store
 * @param bcryptCost cost of the hashes of new passwords
 * @param failedLoginsMax failed logins per minute of one user or address; 0 for no limit
 * @param rootPasswordFile file with the password of root
 * @param rootPasswordMistake what is wrong if the operator meant to name that file, and has not
 */
public record AuthOptions(
    Optional<TokenKey> tokenKey,
    int bcryptCost,
    int failedLoginsMax,
    Optional<Path> rootPasswordFile,
    Optional<String> rootPasswordMistake) {
  /** Returns a new reader of root's password; empty if the operator has not asked for one. */
  public Optional<PasswordFile> rootPassword() {
    return rootPasswordFile
        .map(PasswordFile::new)
        .or(() -> rootPasswordMistake.map(PasswordFile::unnamed));
  }

  /** Returns the defaults. */
  public static AuthOptions defaults() {
    try {
      return AuthSettings.options(Resolution.ofDefaults());
    } catch (ConfigException e) {
      throw new IllegalStateException("a default is not valid", e);
    }
  }
}
