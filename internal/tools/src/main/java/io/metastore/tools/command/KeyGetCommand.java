package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore get}. */
@Command(
    name = "get",
    description = {
      "Print the value of a key, or the keys and values of a prefix.",
      "A pipe gets the exact value. For a prefix it gets each key and each value with a line feed."
    })
final class KeyGetCommand extends ConnectedCommand {
  @Mixin private KeySelection selection = new KeySelection();

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "Read at an earlier revision, or at a time such as '10m ago'.")
  private String point = "0";

  @Option(names = "--limit", paramLabel = "<n>", description = "Print at most so many keys.")
  private long limit;

  @Option(names = "--serializable", description = "Accept old data. Works without a leader.")
  private boolean serializable;

  @Option(
      names = {"-0", "--null"},
      description = "In a pipe, end keys and values of a prefix with a zero byte.")
  private boolean zero;

  KeySelection selection() {
    return selection;
  }

  @Override
  String permission() {
    return selection.permission("read");
  }

  @Override
  int run(Metastore store) {
    // One more key tells whether the limit cuts the output.
    long read = Notation.atLeast(0, "--limit", limit) == 0 ? 0 : Math.max(limit, limit + 1);
    long revision = PastPoint.revision(store, out(), "--rev", point, 0);
    Range all = Range.of(selection.keys()).at(revision).limit(read);
    Range range = serializable ? all.serializable() : all;
    Iterator<KeyValue> entries =
        selection.isPrefix()
            ? store.stream(range).iterator()
            : store.range(range).entries().iterator();
    if (!entries.hasNext()) {
      throw selection.notFound();
    }
    try (OutputTable table = out().table()) {
      for (long shown = 0; (limit == 0 || shown < limit) && entries.hasNext(); shown++) {
        print(entries.next(), table);
      }
    }
    if (entries.hasNext()) {
      out().note("There are more keys; see --limit.");
    }
    return 0;
  }

  private void print(KeyValue entry, OutputTable table) {
    Bytes value = entry.value();
    if (out().isJson()) {
      out().json(Notation.entry(new OutputRow(), entry));
    } else if (!selection.isPrefix()) {
      out().exact(value);
      if (out().isTerminal() && !value.utf8().endsWith("\n")) {
        out().line("");
      }
    } else if (out().isTerminal()) {
      table.add(new OutputRow().with("key", entry.key()).with("value", value));
    } else {
      Bytes end = Bytes.of(zero ? "\0" : "\n");
      List.of(entry.key(), end, value, end).forEach(out()::exact);
    }
  }
}
