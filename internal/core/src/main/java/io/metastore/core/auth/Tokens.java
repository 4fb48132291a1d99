package io.metastore.core.auth;

import io.metastore.core.message.AuthenticateResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Kind of authentication tokens: how a token is made, and how its user is found.
 *
 * <p>Thread-safe. Calls do not block; futures fail with a {@link
 * io.metastore.api.error.MetastoreException}.
 */
public interface Tokens {
  /**
   * Returns the identity of a token's user. If this member may still learn of the token, the future
   * waits for that.
   *
   * @return fails with {@code INVALID_AUTH_TOKEN} if the token is unknown or has expired
   */
  CompletableFuture<Identity> identify(String token);

  /**
   * Makes a token for a user whose password was checked. All members accept it.
   *
   * @param checkedRevision the auth revision at which the password was checked
   * @return fails with {@code AUTH_OLD_REVISION} if there is a newer one; the password must then be
   *     checked again
   */
  CompletableFuture<AuthenticateResponse> issueToken(
      String user, long checkedRevision, Duration timeout);

  /** Makes all members refuse a token that {@link #identify} has accepted. Needs a quorum. */
  CompletableFuture<Void> endToken(String token, Duration timeout);
}
