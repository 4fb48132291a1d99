package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.protocol.history.KeyTree;
import io.metastore.protocol.history.ReadableKeys;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Arguments that select a folder of keys at a revision. */
final class FolderSelection {
  private static final Bytes SLASH = Bytes.of("/");

  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "<prefix>",
      description = "A folder, or the beginning of keys. Default: all keys.")
  private String text = "";

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "Read at an earlier revision, or at a time such as '10m ago'.")
  private String point = "0";

  /**
   * Keys with a prefix that the user may read.
   *
   * @param keys their number
   */
  record Folder(Bytes prefix, ReadableKeys readable, long keys) {
    /** Returns a page of the children. */
    KeyTree page(Metastore store, Bytes from, int limit) {
      return readable.tree(store::range, prefix, from, limit);
    }
  }

  /** Returns the remedy if the user may read nothing in the folder. */
  String permission() {
    return Remedies.keys("read", syntax.prefix(text), true);
  }

  /**
   * Returns the folder {@code /app/} for {@code /app} if it has keys, otherwise the typed prefix.
   */
  Folder find(Metastore store, OverviewClient reports, CommandOutput out) throws IOException {
    long revision = PastPoint.revision(store, out, "--rev", point, 0);
    Bytes typed = syntax.prefix(text);
    Folder all;
    try {
      all = count(store, typed, List.of(Keys.prefix(typed)), revision);
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      List<Keys> parts = ReadableKeys.within(reports.readable(), typed);
      if (parts.isEmpty() && typed.utf8().endsWith("/")) {
        throw e;
      }
      // etcd does not say what a user may read, but it is often the folder.
      all =
          count(
              store,
              typed,
              parts.isEmpty() ? List.of(Keys.prefix(typed.concat(SLASH))) : parts,
              revision);
    }
    Folder found = typed.utf8().endsWith("/") ? all : narrowed(store, all);
    if (!found.readable().isAllOf(found.prefix())) {
      out.note("Keys that this user may not read are left out.");
    }
    if (found.keys() == 0 && !typed.isEmpty()) {
      throw new CommandFailure(ExitCodes.NOT_FOUND, "no key begins with " + SafeText.key(typed));
    }
    return found;
  }

  private static Folder count(Metastore store, Bytes prefix, List<Keys> parts, long revision) {
    RangeResult first = store.range(Range.of(parts.getFirst()).countOnly().at(revision));
    long at = revision == 0 ? first.revision() : revision;
    long others = new ReadableKeys(parts.subList(1, parts.size()), at).count(store);
    return new Folder(prefix, new ReadableKeys(parts, at), first.count() + others);
  }

  private static Folder narrowed(Metastore store, Folder all) {
    Bytes folder = all.prefix().concat(SLASH);
    ReadableKeys below = all.readable().below(folder);
    long keys = below.count(store);
    return keys > 0 && (!all.prefix().isEmpty() || keys == all.keys())
        ? new Folder(folder, below, keys)
        : all;
  }
}
