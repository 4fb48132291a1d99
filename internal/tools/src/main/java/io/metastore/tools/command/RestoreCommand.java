package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.protocol.history.BatchedWrites.Written;
import io.metastore.protocol.history.Restoration;
import io.metastore.protocol.history.Restoration.KeyStep;
import io.metastore.protocol.history.Restoration.Preview;
import io.metastore.protocol.history.RestoreSample;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.ProgressBar;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore restore}. */
@Command(
    name = "restore",
    description = {
      "Give a key or a prefix the values of an earlier revision.",
      "Deleted keys come back, and newer keys are deleted. A key that changes meanwhile is not"
          + " overwritten. For backups see `metastore snapshot restore`."
    })
final class RestoreCommand extends ConnectedCommand {
  @Mixin private KeySelection selection = new KeySelection();

  @Option(
      names = {"--rev", "--at"},
      required = true,
      paramLabel = PastPoint.LABEL,
      description = "The revision to go back to, or a time such as '10m ago'.")
  private String point = "";

  @Option(names = "--keep-new", description = "Keep the keys that were created since.")
  private boolean keepNew;

  @Option(names = "--leased", description = "Also restore keys that had or have a lease.")
  private boolean leased;

  @Mixin private ConsentFlags consent = new ConsentFlags();
  @Mixin private AllFlag all = new AllFlag();

  @Override
  int run(Metastore store) throws IOException {
    if (!consent.isDryRun()) {
      var unused = all.check(selection.keys());
    }
    long revision = PastPoint.revision(store, out(), "--rev", point, 1);
    Restoration plan = Restoration.of(store, selection.keys(), revision).with(keepNew, leased);
    Preview preview = consent.isDryRun() ? list(store, plan) : sample(store, plan);
    if (preview.skippedLeased() > 0) {
      out()
          .note(
              "Skipping "
                  + Notation.count(preview.skippedLeased(), "key")
                  + " with a lease; see --leased.");
    }
    if (preview.losingLease() > 0) {
      out()
          .note(
              Notation.count(preview.losingLease(), "key")
                  + " will come back without a lease, and stay for good.");
    }
    noteTransactions(out(), "restore", preview.transactions());
    String counts =
        "%s (%d created, %d updated, %d deleted) to revision %d"
            .formatted(
                Notation.count(preview.writes(), "key"),
                preview.created(),
                preview.updated(),
                preview.deleted(),
                revision);
    if (consent.isDryRun()) {
      out().note("Would restore " + counts + ".");
      return 0;
    }
    if (selection.isPrefix() && preview.writes() > 0) {
      consent.require(this, "Restore " + counts);
    }
    Written written = apply(store, plan, preview.writes());
    out()
        .result(
            new OutputRow()
                .with("created", preview.created())
                .with("updated", preview.updated())
                .with("deleted", preview.deleted())
                .with("skipped", preview.skippedLeased() + preview.keptNew())
                .with("transactions", written.transactions())
                .with("previous_revision", plan.base()),
            preview.writes() == 0
                ? "There is nothing to restore."
                : "Restored " + counts + ". " + undo(plan));
    return 0;
  }

  /** Says so if work is not atomic. */
  static void noteTransactions(CommandOutput out, String work, long transactions) {
    if (transactions > 1) {
      out.note(
          "This %s takes %d transactions, so clients can see it half done. If it stops, run it again."
              .formatted(work, transactions));
    }
  }

  private Preview list(Metastore store, Restoration plan) {
    try (OutputTable table = out().table()) {
      return plan.preview(
          store,
          step ->
              table.add(
                  new OutputRow()
                      .with("action", action(step))
                      .with("key", step.difference().key())
                      .styled(
                          step.effect().writes()
                              ? DiffCommand.style(step.difference())
                              : TextStyle.DIM)));
    }
  }

  private Preview sample(Metastore store, Restoration plan) {
    RestoreSample<String> sample =
        new RestoreSample<>(
            ConsentFlags.KEYS_SHOWN_MAX,
            step -> "  " + action(step) + "  " + SafeText.key(step.difference().key()));
    Preview preview;
    try (ProgressBar bar = out().progress("Comparing", 0)) {
      preview =
          plan.preview(
              store,
              step -> {
                bar.show(0);
                if (step.effect().writes()) {
                  sample.add(step);
                }
              });
    }
    if (selection.isPrefix() && !consent.isGiven() && streams().isInteractive()) {
      List<String> shown = sample.steps();
      shown.forEach(out()::note);
      if (preview.writes() > shown.size()) {
        out().note("  and " + (preview.writes() - shown.size()) + " more; --dry-run lists all");
      }
    }
    return preview;
  }

  private static String action(KeyStep step) {
    return step.effect().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private Written apply(Metastore store, Restoration plan, long writes) {
    if (writes == 0) {
      return new Written(0, 0, 0, List.of());
    }
    try (BulkWrite bulk = new BulkWrite(this, "Restoring", writes)) {
      return bulk.run(() -> plan.apply(store, bulk::progress), cause -> remedy(store, plan, cause));
    }
  }

  private String remedy(Metastore store, Restoration plan, Exception cause) {
    if (cause instanceof MetastoreException e && e.code() == ErrorCode.COMPACTED) {
      return plan.isUndoable(store)
          ? undo(plan)
          : "Revision " + plan.base() + " is compacted too, so only a backup can undo it.";
    }
    return undo(plan) + " To finish it, run the command again.";
  }

  private String undo(Restoration plan) {
    return "--rev "
        + plan.base()
        + (leased ? " --leased" : "")
        + (keepNew ? " without --keep-new" : "")
        + " undoes it.";
  }
}
