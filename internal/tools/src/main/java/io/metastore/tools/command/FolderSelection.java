package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.SafeText;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Arguments that select a folder of keys at a revision. */
final class FolderSelection {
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
   * Keys with a prefix.
   *
   * @param keys their number
   */
  record Folder(Bytes prefix, long revision, long keys) {}

  /**
   * Returns the folder {@code /app/} for {@code /app} if it has keys, otherwise the typed prefix.
   */
  Folder find(Metastore store, CommandOutput out) {
    long revision = PastPoint.revision(store, out, "--rev", point, 0);
    Bytes typed = syntax.prefix(text);
    RangeResult all = count(store, typed, revision, true);
    long at = revision == 0 ? all.revision() : revision;
    if (!typed.utf8().endsWith("/")) {
      Bytes folder = typed.concat(Bytes.of("/"));
      long inFolder = count(store, folder, at, false).count();
      if (inFolder > 0 && (!typed.isEmpty() || inFolder == all.count())) {
        return new Folder(folder, at, inFolder);
      }
    }
    if (all.count() == 0 && !typed.isEmpty()) {
      throw new CommandFailure(ExitCodes.NOT_FOUND, "no key begins with " + SafeText.key(typed));
    }
    return new Folder(typed, at, all.count());
  }

  /**
   * Counts the keys of a prefix.
   *
   * @param orFolder true to count the folder instead if the user may read only that
   */
  private static RangeResult count(Metastore store, Bytes prefix, long at, boolean orFolder) {
    try {
      return store.range(Range.of(Keys.prefix(prefix)).countOnly().at(at));
    } catch (RefusedException e) {
      if (!orFolder || e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return count(store, prefix.concat(Bytes.of("/")), at, false);
    }
  }
}
