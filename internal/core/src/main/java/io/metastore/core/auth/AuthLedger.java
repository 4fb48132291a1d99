package io.metastore.core.auth;

import io.metastore.api.error.MetastoreException;
import io.metastore.api.storage.Keyspace;
import io.metastore.core.message.AuthSwitch;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import io.metastore.core.mvcc.MvccWriter;
import io.metastore.core.mvcc.OverlayView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Users and roles during one drain. Each command sees the changes of the earlier ones. Belongs to
 * the apply thread.
 */
public final class AuthLedger {
  // Null in a trial.
  private final @Nullable OverlayView view;
  private final List<TokenChange> tokenChanges = new ArrayList<>(0);
  private final ForeignKeys foreignKeys;
  private AuthState state;

  /**
   * Starts a drain that continues with what earlier drains have found out about leases.
   *
   * @param state the published state
   * @param writer receives the changes
   */
  public AuthLedger(AuthState state, MvccWriter writer, ForeignKeys foreignKeys) {
    this(state, foreignKeys, writer.view());
    foreignKeys.follow(writer.leases(), writer.view());
  }

  private AuthLedger(AuthState state, ForeignKeys foreignKeys, @Nullable OverlayView view) {
    this.state = state;
    this.view = view;
    this.foreignKeys = foreignKeys;
  }

  /** Returns a ledger that stores nothing, on which any thread can try a command. */
  public static AuthLedger forTrial(AuthState state) {
    return new AuthLedger(state, new ForeignKeys(), null);
  }

  /** Returns the state after the last command. */
  public AuthState state() {
    return state;
  }

  /** Returns the changes of tokens in this drain, in their order. */
  public List<TokenChange> tokenChanges() {
    return tokenChanges;
  }

  /**
   * Checks the permissions of a proposal's caller, by the state at the proposal's place in the log.
   *
   * @throws MetastoreException if a permission is missing
   */
  public void check(Proposal proposal) {
    if (state.enabled() && proposal.getFromClient()) {
      ProposalCheck.check(
          new Permissions(state, Identity.of(proposal), foreignKeys), proposal, view);
    }
  }

  void put(User user) {
    String name = user.getName().toStringUtf8();
    store(AuthTable.key(AuthTable.USER, name), user.toByteArray());
    state = state.withUser(user);
  }

  void deleteUser(String name) {
    remove(AuthTable.key(AuthTable.USER, name));
    state = state.withoutUser(name);
  }

  void put(Role role) {
    String name = role.getName().toStringUtf8();
    store(AuthTable.key(AuthTable.ROLE, name), role.toByteArray());
    state = state.withRole(role);
  }

  void deleteRole(String name) {
    remove(AuthTable.key(AuthTable.ROLE, name));
    state = state.withoutRole(name);
  }

  /** Replaces everything by the users and roles of another cluster. Drops all tokens. */
  public void replace(AuthSwitch other, List<User> users, List<Role> roles) {
    List.copyOf(state.users().keySet()).forEach(this::deleteUser);
    List.copyOf(state.roles().keySet()).forEach(this::deleteRole);
    users.forEach(this::put);
    roles.forEach(this::put);
    save(other.getEnabled(), other.getRevision());
    addTokenChange(new TokenChange.AllDropped());
  }

  /** Ends a change of users or roles by raising the auth revision. */
  void raiseRevision() {
    save(state.enabled(), state.revision() + 1);
  }

  /**
   * Switches authentication on or off. As in etcd, only switching it off raises the auth revision.
   */
  void enable(boolean on) {
    save(on, on ? state.revision() : state.revision() + 1);
  }

  void addTokenChange(TokenChange change) {
    tokenChanges.add(change);
  }

  private void save(boolean enabled, long revision) {
    state = state.switched(enabled, revision);
    foreignKeys.clear(); // its answers would keep the former permissions in memory
    store(
        AuthTable.SWITCH_KEY,
        AuthSwitch.newBuilder().setEnabled(enabled).setRevision(revision).build().toByteArray());
  }

  private void store(byte[] key, byte[] record) {
    if (view != null) {
      view.put(Keyspace.AUTH, key, record);
    }
  }

  private void remove(byte[] key) {
    if (view != null) {
      view.delete(Keyspace.AUTH, key);
    }
  }
}
