package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.Metastore;
import io.metastore.protocol.history.KeyTree;
import io.metastore.tools.command.FolderSelection.Folder;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore tree}. */
@Command(name = "tree", description = "Draw the folders and keys below a folder.")
final class KeyTreeCommand extends ConnectedCommand {
  private static final int DEPTH_MAX = 100;

  @Mixin private FolderSelection selection = new FolderSelection();

  @Option(names = "--depth", paramLabel = "<n>", description = "Levels to show. Default: 3")
  private int depth = 3;

  @Option(
      names = "--limit",
      paramLabel = "<n>",
      description = "Children to show of each folder. Default: 20")
  private int limit = 20;

  @Override
  String permission() {
    return selection.permission();
  }

  @Override
  int run(Metastore store) throws IOException {
    Notation.atLeast(1, "--limit", limit);
    if (Notation.atLeast(1, "--depth", depth) > DEPTH_MAX) {
      throw CommandFailure.usage("--depth=" + depth + ": must be at most " + DEPTH_MAX);
    }
    Folder root = selection.find(store, reports(), out());
    KeyTree.Child top = new KeyTree.Child(root.prefix(), root.keys(), Optional.empty());
    print(top, root.prefix(), "", 0);
    children(store, root, "", 1);
    return 0;
  }

  private void children(Metastore store, Folder folder, String indent, int level) {
    KeyTree page = folder.page(store, Bytes.EMPTY, limit);
    long left = page.keys();
    for (KeyTree.Child child : page.children()) {
      left -= child.keys();
      Bytes name = Bytes.copyOf(child.path().asByteBuffer().position(folder.prefix().size()));
      print(child, name, indent + (left == 0 ? "└── " : "├── "), level);
      if (child.isFolder() && level < depth) {
        Folder inner = new Folder(child.path(), folder.readable(), child.keys());
        children(store, inner, indent + (left == 0 ? "    " : "│   "), level + 1);
      }
    }
    if (left > 0 && out().isJson()) {
      out()
          .note(
              SafeText.key(folder.prefix())
                  + " has "
                  + Notation.count(left, "more key")
                  + "; see --limit.");
    } else if (left > 0) {
      out().line(TextStyle.DIM, indent + "└── … " + Notation.count(left, "more key"));
    }
  }

  private void print(KeyTree.Child child, Bytes name, String lines, int level) {
    String label = lines + (name.isEmpty() ? "." : SafeText.key(name));
    if (out().isJson()) {
      out().json(KeyListCommand.row(child).with("depth", level));
    } else if (child.isFolder()) {
      out().line(TextStyle.CYAN, label + " (" + Notation.count(child.keys(), "key") + ")");
    } else {
      out().line(label);
    }
  }
}
