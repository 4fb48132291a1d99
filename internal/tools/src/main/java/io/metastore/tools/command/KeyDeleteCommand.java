package io.metastore.tools.command;

import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.DeleteResult;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.SafeText;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Command {@code metastore del}. */
@Command(name = "del", description = "Delete a key, or after a confirmation a prefix.")
final class KeyDeleteCommand extends ConnectedCommand {
  @Mixin private KeySelection selection = new KeySelection();
  @Mixin private ConsentFlags consent = new ConsentFlags();
  @Mixin private AllFlag all = new AllFlag();

  void select(String key, boolean asPrefix, boolean agreed) {
    selection.select(key, asPrefix);
    consent.give(agreed);
  }

  @Override
  String permission() {
    boolean shows = selection.isPrefix() && !consent.isGiven();
    return selection.permission(consent.isDryRun() ? "read" : shows ? "readwrite" : "write");
  }

  @Override
  int run(Metastore store) throws IOException {
    return consent.isDryRun() ? list(store) : delete(store);
  }

  private int list(Metastore store) {
    long count = 0;
    try (OutputTable table = out().table()) {
      for (Iterator<KeyValue> all = store.stream(Range.of(selection.keys()).keysOnly()).iterator();
          all.hasNext();
          count++) {
        table.add(new OutputRow().with("key", all.next().key()));
      }
    }
    out().note("Would delete " + Notation.count(count, "key") + ".");
    return 0;
  }

  private int delete(Metastore store) throws IOException {
    Keys keys = all.check(selection.keys());
    DeleteResult result =
        selection.isPrefix() && !consent.isGiven()
            ? deleteConfirmed(store, keys)
            : store.delete(Delete.of(keys));
    String undo =
        " `metastore restore` with --rev "
            + (result.revision() - 1)
            + " undoes it; keys with a lease need --leased, and come back without the lease.";
    out()
        .result(
            new OutputRow().with("deleted", result.deleted()).with("revision", result.revision()),
            "Deleted "
                + Notation.count(result.deleted(), "key")
                + "."
                + (result.deleted() == 0 ? "" : undo));
    return 0;
  }

  private DeleteResult deleteConfirmed(Metastore store, Keys keys) throws IOException {
    RangeResult seen = store.range(Range.of(keys).keysOnly().limit(ConsentFlags.KEYS_SHOWN_MAX));
    if (seen.count() == 0) {
      return new DeleteResult(seen.revision(), 0, List.of());
    }
    if (streams().isInteractive()) {
      seen.entries().forEach(entry -> out().note("  " + SafeText.key(entry.key())));
      if (seen.more()) {
        out().note("  and " + (seen.count() - seen.entries().size()) + " more");
      }
    }
    consent.require(this, "Delete " + Notation.count(seen.count(), "key"));
    TxnResult result =
        store.txn(
            Txn.when(Compare.createRevision(keys).lessThan(seen.revision() + 1))
                .then(Delete.of(keys)));
    if (!result.succeeded()) {
      throw new CommandFailure(
          ExitCodes.CONFLICT, "new keys were created while you confirmed; nothing was deleted");
    }
    return (DeleteResult) result.results().getFirst();
  }
}
