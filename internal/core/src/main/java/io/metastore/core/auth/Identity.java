package io.metastore.core.auth;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.User;

/**
 * Identity of a caller.
 *
 * @param user the user's name, empty for none
 * @param revision the auth revision that the user's credentials are bound to; 0 if they are valid
 *     at every revision
 * @param client false for callers inside this process, which may do everything
 * @param passwordHash the hash of the password with which the caller of a stream has logged in;
 *     empty for other callers
 */
public record Identity(String user, long revision, boolean client, ByteString passwordHash) {
  /** This process: the member's own work, and a program that embeds the member. */
  public static final Identity TRUSTED = new Identity("", 0, false);

  /** Client that has not authenticated. */
  public static final Identity ANONYMOUS = new Identity("", 0, true);

  public Identity {
    if (!client && !user.isEmpty()) {
      throw new IllegalArgumentException(
          "a caller inside this process has no user, but got " + user);
    }
  }

  /** Creates an identity that is bound to no password. */
  public Identity(String user, long revision, boolean client) {
    this(user, revision, client, ByteString.EMPTY);
  }

  /** Returns this identity, valid only as long as its user has the password of a state. */
  public Identity boundToPassword(AuthState state) {
    return new Identity(
        user, revision, client, state.user(user).map(User::getPassword).orElse(ByteString.EMPTY));
  }

  /** Returns true if the user has another password than the one that this identity is bound to. */
  public boolean hasReplacedPassword(AuthState state) {
    return !passwordHash.isEmpty()
        && state.enabled()
        && state.user(user).filter(now -> !now.getPassword().equals(passwordHash)).isPresent();
  }

  @Override
  public String toString() {
    return "Identity[user=" + user + ", revision=" + revision + ", client=" + client + "]";
  }

  /** Returns the identity of a user whose credentials are valid at every revision. */
  public static Identity of(String user) {
    return new Identity(user, 0, true);
  }

  /** Returns the identity of a proposal's caller. */
  public static Identity of(Proposal proposal) {
    return new Identity(proposal.getUser(), proposal.getAuthRevision(), proposal.getFromClient());
  }

  /** Writes this identity into a proposal, with the newest auth revision that this member knows. */
  public Proposal.Builder sign(Proposal.Builder proposal, AuthState state) {
    if (!client) {
      return proposal;
    }
    proposal.setFromClient(true);
    return user.isEmpty()
        ? proposal
        : proposal.setUser(user).setAuthRevision(revision == 0 ? state.revision() : revision);
  }
}
