package io.metastore.core.watch;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Permissions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Check that the caller of a stream may still read the keys of its watchers. It runs before each
 * response is sent. Users and roles are published before the events that follow them, so no caller
 * receives what was written after it lost the permission. While they do not change, the check is
 * one comparison.
 *
 * <p>Guarded by the stream's lock.
 */
final class StreamPermissions {
  private final WatchHub hub;
  private final WatchReceiver receiver;
  private Identity caller = Identity.TRUSTED;
  // A state that permits all watchers; null if they must be checked.
  private @Nullable AuthState permitting;

  StreamPermissions(WatchHub hub, WatchReceiver receiver) {
    this.receiver = receiver;
    this.hub = hub;
  }

  /**
   * Replaces the caller. Only its user and its password count: a watch outlives the token that
   * created it. A later request with that token does not bind the stream to a newer password.
   */
  void restrictTo(Identity identity) {
    Identity user = new Identity(identity.user(), 0, identity.client(), identity.passwordHash());
    boolean bound = user.user().equals(caller.user()) && !caller.passwordHash().isEmpty();
    if (!bound && !user.equals(caller)) {
      caller = user;
      permitting = null;
    }
  }

  /** Takes note of a new watcher, which the state of the last check may not permit. */
  void added(Watcher watch) {
    AuthState state = permitting;
    if (state != null && denial(state, watch).isPresent()) {
      permitting = null;
    }
  }

  /** Cancels the watchers that the caller may not have, or ends the stream of an old password. */
  @SuppressWarnings("ReferenceEquality") // Each change of users or roles makes a new object.
  void enforce(StreamWatches watches, StreamRequests requests) {
    if (!caller.client()) {
      return;
    }
    AuthState state = hub.auth();
    if (state == permitting) {
      return;
    }
    if (caller.hasReplacedPassword(state)) {
      requests.endForLogin();
      return;
    }
    if (state.enabled()) {
      for (Watcher watch : watches.running()) {
        Optional<ErrorCode> code = denial(state, watch);
        if (code.isPresent()) {
          receiver.denied(caller, watch.keys(), code.get());
          requests.cancelDenied(watch, reason(code.get()));
        }
      }
    }
    permitting = state;
  }

  private Optional<ErrorCode> denial(AuthState state, Watcher watch) {
    if (!state.enabled()) {
      return Optional.empty();
    }
    try {
      Permissions.of(state, caller).check(watch.keys());
      return Optional.empty();
    } catch (MetastoreException e) {
      return Optional.of(e.code());
    }
  }

  /** Returns the text of a watch that is denied at its creation (behaviour 55 of the contract). */
  private static String reason(ErrorCode code) {
    String status = code == ErrorCode.USER_EMPTY ? "InvalidArgument" : "PermissionDenied";
    return "rpc error: code = " + status + " desc = " + code.text();
  }
}
