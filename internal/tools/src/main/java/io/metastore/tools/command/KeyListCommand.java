package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.protocol.history.KeyTree;
import io.metastore.tools.command.FolderSelection.Folder;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore ls}. */
@Command(name = "ls", description = "List the keys and folders in a folder; / separates folders.")
final class KeyListCommand extends ConnectedCommand {
  private static final int PAGE_CHILDREN = 1000;

  @Mixin private FolderSelection selection = new FolderSelection();

  @Option(
      names = {"-r", "--recursive"},
      description = "List all keys below the folder.")
  private boolean recursive;

  @Option(
      names = {"-0", "--null"},
      description = "In a pipe, end each name with a zero byte.")
  private boolean zero;

  @Override
  String permission() {
    return selection.permission();
  }

  @Override
  int run(Metastore store) throws IOException {
    Folder folder = selection.find(store, reports(), out());
    try (OutputTable table = out().table()) {
      if (recursive) {
        for (Keys part : folder.readable().parts()) {
          store.stream(Range.of(part).keysOnly().at(folder.readable().revision()))
              .forEach(
                  entry -> print(new KeyTree.Child(entry.key(), 1, Optional.of(entry)), table));
        }
        return 0;
      }
      Optional<Bytes> from = Optional.of(Bytes.EMPTY);
      while (from.isPresent()) {
        KeyTree page = folder.page(store, from.get(), PAGE_CHILDREN);
        page.children().forEach(child -> print(child, table));
        from = page.next();
      }
    }
    return 0;
  }

  private void print(KeyTree.Child child, OutputTable table) {
    if (out().isExact()) {
      out().exact(child.path().concat(Bytes.of(zero ? "\0" : "\n")));
    } else {
      table.add(row(child));
    }
  }

  /** Returns the row of a child. Only a folder has the number of its keys. */
  static OutputRow row(KeyTree.Child child) {
    return new OutputRow()
        .with("key", child.path())
        .with("keys", child.isFolder() ? child.keys() : null)
        .with("mod_revision", child.entry().map(KeyValue::modRevision).orElse(null))
        .with("version", child.entry().map(KeyValue::version).orElse(null))
        .with("lease", child.entry().map(Notation::lease).orElse(null))
        .styled(child.isFolder() ? TextStyle.CYAN : TextStyle.PLAIN);
  }
}
