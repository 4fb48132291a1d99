package io.metastore.core.auth;

import com.google.protobuf.Message;
import io.metastore.core.message.AuthCommand;
import io.metastore.core.message.AuthRoleGetRequest;
import io.metastore.core.message.AuthRoleGetResponse;
import io.metastore.core.message.AuthRoleListResponse;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserGetRequest;
import io.metastore.core.message.AuthUserGetResponse;
import io.metastore.core.message.AuthUserListResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Façade for users and roles, in etcd's messages, and for the random tokens that all members store.
 * The front end hashes and checks passwords, so that none reaches the log.
 *
 * <p>Thread-safe. Calls do not block; futures fail with a {@link
 * io.metastore.api.error.MetastoreException}. Responses have complete headers.
 */
public interface AuthStore extends Tokens {
  /** Returns the newest state that this member has published. */
  AuthState state();

  /**
   * Returns the state as soon as this member has applied everything that was committed at the time
   * of the call.
   */
  CompletableFuture<AuthState> currentState();

  /**
   * Returns a future that completes once authentication is on. Dependents may run on the thread
   * that applies commands and must not block it.
   */
  CompletableFuture<Void> enabled();

  /**
   * Changes users or roles, or switches authentication on or off.
   *
   * @param command must not contain a password
   * @param responseType type of the response to this change
   */
  <R extends Message> CompletableFuture<R> change(
      Identity caller, AuthCommand command, Class<R> responseType, Duration timeout);

  /** Returns true if this member remembers that {@link #endToken} was called with a text. */
  boolean hasEnded(String token);

  /** Returns whether authentication is on, and the auth revision. Needs no user. */
  CompletableFuture<AuthStatusResponse> status();

  /** Returns the roles of a user. */
  CompletableFuture<AuthUserGetResponse> userGet(Identity caller, AuthUserGetRequest request);

  /** Returns the names of all users. */
  CompletableFuture<AuthUserListResponse> userList(Identity caller);

  /** Returns the permissions of a role. */
  CompletableFuture<AuthRoleGetResponse> roleGet(Identity caller, AuthRoleGetRequest request);

  /** Returns the names of all roles. */
  CompletableFuture<AuthRoleListResponse> roleList(Identity caller);
}
