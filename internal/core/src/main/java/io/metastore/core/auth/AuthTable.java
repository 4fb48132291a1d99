package io.metastore.core.auth;

import com.google.protobuf.Parser;
import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.core.message.AuthSwitch;
import io.metastore.core.message.Role;
import io.metastore.core.message.User;
import io.metastore.core.mvcc.OverlayView;
import io.metastore.core.mvcc.StoredMessages;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Layout of the AUTH keyspace.
 *
 * <pre>
 *   00        → whether authentication is on, and the auth revision
 *   01 name   → the user, with the hash of its password
 *   02 name   → the role, with its permissions
 * </pre>
 */
public final class AuthTable {
  static final byte USER = 1;
  static final byte ROLE = 2;
  static final byte[] SWITCH_KEY = {0};

  private AuthTable() {}

  /**
   * Reads all users and roles.
   *
   * @throws StorageException if a record is damaged
   */
  public static AuthState read(StorageView view) {
    return view.get(Keyspace.AUTH, SWITCH_KEY)
        .map(
            encoded -> {
              AuthSwitch state = decode(AuthSwitch.parser(), encoded);
              return new AuthState(
                  state.getEnabled(),
                  state.getRevision(),
                  all(view, USER, User.parser(), user -> user.getName().toStringUtf8()),
                  all(view, ROLE, Role.parser(), role -> role.getName().toStringUtf8()));
            })
        // Every change writes the switch record, so a store without one has no users or roles.
        .orElseGet(AuthState::none);
  }

  /** Fills the table of a new store. */
  public static void fill(OverlayView view, AuthSwitch state, List<User> users, List<Role> roles) {
    // A store whose users never changed has no record of the switch.
    if (state.getEnabled() || state.getRevision() > AuthState.none().revision()) {
      view.put(Keyspace.AUTH, SWITCH_KEY, state.toByteArray());
    }
    users.forEach(
        user ->
            view.put(Keyspace.AUTH, key(USER, user.getName().toStringUtf8()), user.toByteArray()));
    roles.forEach(
        role ->
            view.put(Keyspace.AUTH, key(ROLE, role.getName().toStringUtf8()), role.toByteArray()));
  }

  static byte[] key(byte kind, String name) {
    byte[] text = name.getBytes(StandardCharsets.UTF_8);
    byte[] key = new byte[1 + text.length];
    key[0] = kind;
    System.arraycopy(text, 0, key, 1, text.length);
    return key;
  }

  private static <T> SortedMap<String, T> all(
      StorageView view, byte kind, Parser<T> parser, Function<T, String> name) {
    SortedMap<String, T> found = new TreeMap<>();
    forEach(view, kind, parser, record -> found.put(name.apply(record), record));
    return found;
  }

  static <T> void forEach(StorageView view, byte kind, Parser<T> parser, Consumer<T> action) {
    KeyRange range = KeyRange.prefix(new byte[] {kind});
    try (Cursor cursor = view.scan(Keyspace.AUTH, range, ScanDirection.FORWARD)) {
      while (cursor.next()) {
        action.accept(decode(parser, cursor.value()));
      }
    }
  }

  private static <T> T decode(Parser<T> parser, byte[] encoded) {
    return StoredMessages.decode(parser, encoded, "a record of users and roles");
  }
}
