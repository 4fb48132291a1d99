package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.ClusterOperation;
import io.metastore.api.KeyPermission;
import io.metastore.api.KeyPermission.Access;
import io.metastore.api.Keys;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore role}. */
@Command(name = "role", description = "Manage roles and their permissions.")
final class RoleCommand extends ClientCommand {
  private static final String OPERATIONS = "snapshot, top, compact, defragment or hash";
  private static final Map<Access, String> ACCESS =
      Map.of(Access.READ, "read", Access.WRITE, "write", Access.READ_WRITE, "readwrite");

  @Command(name = "list", description = "List the roles.")
  int list() throws IOException {
    return listing(
        store ->
            store.admin().access().roles().stream()
                .map(role -> new OutputRow().with("role", role)));
  }

  @Command(name = "get", description = "List the permissions and the operations of a role.")
  int get(@Parameters(paramLabel = "<role>") String role) throws IOException {
    return listing(
        store ->
            Stream.concat(
                store.admin().access().permissionsOf(role).stream().map(RoleCommand::row),
                store.admin().access().operationsOf(role).stream().map(RoleCommand::row)));
  }

  private static OutputRow row(ClusterOperation operation) {
    return keys(new OutputRow().with("access", operation.text()), "operation", null, null);
  }

  private static OutputRow row(KeyPermission permission) {
    OutputRow row = new OutputRow().with("access", ACCESS.get(permission.access()));
    return switch (permission.keys()) {
      case Keys.One(Bytes key) -> keys(row, "key", key, null);
      case Keys.From(Bytes from) when from.compareTo(Bytes.of("\0")) <= 0 ->
          keys(row, "prefix", Bytes.EMPTY, null);
      case Keys.From(Bytes from) -> keys(row, "range", from, null);
      case Keys.Between range when Keys.prefix(range.from()).equals(range) ->
          keys(row, "prefix", range.from(), null);
      case Keys.Between range -> keys(row, "range", range.from(), range.to());
    };
  }

  private static OutputRow keys(
      OutputRow row, String type, @Nullable Bytes key, @Nullable Bytes end) {
    return row.with("type", type).with("key", key).with("end", end);
  }

  @Command(name = "add", description = "Add a role without permissions.")
  int add(@Parameters(paramLabel = "<role>") String role) throws IOException {
    return change(store -> store.admin().access().addRole(role), "Added the role " + role + ".");
  }

  @Command(name = "delete", description = "Delete a role, and take it from all users.")
  int delete(@Parameters(paramLabel = "<role>") String role) throws IOException {
    return change(
        store -> store.admin().access().deleteRole(role), "Deleted the role " + role + ".");
  }

  @Command(name = "grant", description = "Let a role read or write keys.")
  int grant(
      @Parameters(paramLabel = "<role>") String role,
      @Parameters(paramLabel = "read|write|readwrite") String access,
      @Parameters(paramLabel = "<key>") String key,
      @Mixin Extent extent,
      @Mixin AllFlag all)
      throws IOException {
    Keys keys = all.check(extent.of(key));
    if ("".equals(extent.end)) {
      all.require("--end is empty, and so selects all keys from the first one on");
    }
    KeyPermission permission = new KeyPermission(parse(access), keys);
    return change(
        store -> {
          store.admin().access().grantPermission(role, permission);
          if (keys instanceof Keys.One(Bytes one) && key.endsWith("/")) {
            out()
                .note(
                    "This permission is only for the one key "
                        + SafeText.key(one)
                        + ". For the keys below it, add --prefix.");
          }
        },
        "Granted the permission "
            + (keys.equals(Keys.all()) ? "for all keys " : "")
            + "to "
            + role
            + ".");
  }

  private static Access parse(String access) {
    return Stream.of(Access.values())
        .filter(kind -> access.equals(ACCESS.get(kind)))
        .findFirst()
        .orElseThrow(() -> CommandFailure.usage(access + ": must be read, write or readwrite"));
  }

  @Command(name = "revoke", description = "Take the permission for exactly these keys from a role.")
  int revoke(
      @Parameters(paramLabel = "<role>") String role,
      @Parameters(paramLabel = "<key>") String key,
      @Mixin Extent extent)
      throws IOException {
    return change(
        store -> store.admin().access().revokePermission(role, extent.of(key)),
        "Revoked the permission of " + role + ".");
  }

  @Command(name = "allow", description = "Let a role run an operation that otherwise needs root.")
  int allow(
      @Parameters(paramLabel = "<role>") String role,
      @Parameters(paramLabel = "<operation>", description = OPERATIONS) String text)
      throws IOException {
    ClusterOperation operation = operation(text);
    return change(
        store -> {
          store.admin().access().allowOperation(role, operation);
          out().note(reach(operation));
        },
        "Allowed " + text + " to " + role + ".");
  }

  /** Returns what an operation gives beyond the role's own keys. */
  private static String reach(ClusterOperation operation) {
    return switch (operation) {
      case SNAPSHOT ->
          "A snapshot has all keys and values, and the hashes of all passwords. Its holder can"
              + " guess at a weak password of root without any limit.";
      case TOP ->
          "`metastore top --callers` shows the users and addresses of all clients, and the names"
              + " of their keys.";
      case COMPACT -> "A compaction discards the history of all keys, also those of other roles.";
      case DEFRAGMENT -> "A defragmentation takes much of a disk's time from all clients.";
      case HASH -> "The checksums cover all keys, and can reveal short values of other roles.";
    };
  }

  @Command(name = "disallow", description = "Take an operation from a role.")
  int disallow(
      @Parameters(paramLabel = "<role>") String role,
      @Parameters(paramLabel = "<operation>", description = OPERATIONS) String text)
      throws IOException {
    ClusterOperation operation = operation(text);
    return change(
        store -> store.admin().access().disallowOperation(role, operation),
        "Took " + text + " from " + role + ".");
  }

  private static ClusterOperation operation(String text) {
    return ClusterOperation.ofText(text)
        .orElseThrow(() -> CommandFailure.usage(text + ": must be " + OPERATIONS));
  }

  /** Flags for the keys of a permission. */
  static final class Extent {
    @Mixin private KeySyntax syntax = new KeySyntax();

    @Option(
        names = {"-p", "--prefix"},
        description = "All keys that begin with <key>.")
    private boolean prefix;

    @Option(
        names = "--end",
        paramLabel = "<key>",
        description =
            "All keys from <key> to this one, which is excluded; '' for no end, with --all in a grant.")
    private @Nullable String end;

    Keys of(String key) {
      if (end == null) {
        return prefix ? Keys.prefix(syntax.prefix(key)) : Keys.one(syntax.key(key));
      }
      if (prefix) {
        throw CommandFailure.usage("--prefix and --end exclude each other");
      }
      return end.isEmpty()
          ? new Keys.From(syntax.prefix(key))
          : new Keys.Between(syntax.prefix(key), syntax.key(end));
    }
  }
}
