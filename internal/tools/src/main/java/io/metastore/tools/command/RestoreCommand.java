package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.storage.StorageException;
import io.metastore.backup.archive.RestorePoint;
import io.metastore.protocol.history.BatchedWrites.Written;
import io.metastore.protocol.history.PastKeys;
import io.metastore.protocol.history.Restoration;
import io.metastore.protocol.history.Restoration.KeyStep;
import io.metastore.protocol.history.Restoration.Preview;
import io.metastore.protocol.history.RestoreSample;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.command.BackupReader.OpenBackup;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.CommandOutput;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.ProgressBar;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command {@code metastore restore}. */
@Command(
    name = "restore",
    description = {
      "Give a key or a prefix the values of an earlier revision, or of a backup.",
      "Deleted keys come back, and newer keys are deleted. A key that changes meanwhile is not"
          + " overwritten. To make a whole cluster from a backup, see `metastore snapshot restore`."
    })
final class RestoreCommand extends ConnectedCommand {
  private final BackupReader backups;

  @Mixin private KeySelection selection = new KeySelection();

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "The revision to go back to, or a time such as '10m ago'.")
  private @Nullable String point;

  @Option(
      names = "--from",
      paramLabel = "<backup>",
      description =
          "Take the keys from an archive or a snapshot, also of etcd: a path, s3://bucket/prefix,"
              + " or - for standard input. A snapshot needs no --rev.")
  private @Nullable String from;

  @Option(names = "--keep-new", description = "Keep the keys that were created since.")
  private boolean keepNew;

  @Option(names = "--leased", description = "Also restore keys that had or have a lease.")
  private boolean leased;

  @Mixin private ConsentFlags consent = new ConsentFlags();
  @Mixin private AllFlag all = new AllFlag();

  RestoreCommand(BackupReader backups) {
    this.backups = backups;
  }

  @Override
  String permission() {
    return selection.permission(consent.isDryRun() ? "read" : "readwrite");
  }

  @Override
  int run(Metastore store) throws IOException {
    if (!consent.isDryRun()) {
      var _ = all.check(selection.keys());
    }
    if (from != null) {
      return restoreFrom(store, from);
    }
    if (point == null) {
      throw CommandFailure.usage("say what to go back to, with --rev, --at or --from");
    }
    long revision = PastPoint.revision(store, out(), "--rev", point, 1);
    return restore(store, PastKeys.inHistory(store, revision), "");
  }

  private int restoreFrom(Metastore store, String address) throws IOException {
    RestorePoint wanted =
        point == null ? RestorePoint.NEWEST : PastPoint.inBackup(out(), "--rev", point);
    // A wrong endpoint or user shows before the backup is loaded, which may take long.
    store.range(Range.of(selection.keys()).keysOnly().limit(1));
    long cluster = clusterId(store);
    try (OpenBackup backup = backups.open(address, wanted, cluster, out()::note)) {
      boolean isForeign = cluster != 0 && backup.clusterId() != 0 && backup.clusterId() != cluster;
      if (isForeign) {
        out()
            .note(
                "The backup has another cluster id, so its revisions may stand for other writes.");
      }
      return restore(
          store, backup.keys(), (isForeign ? " of another cluster in " : " of ") + backup.name());
    } catch (StorageException e) {
      throw new CommandFailure(
          ExitCodes.DISK, "cannot read the copy of the backup: " + e.getMessage());
    }
  }

  /** Returns 0 if the server tells its id only to root, as some releases of etcd do. */
  private static long clusterId(Metastore store) {
    try {
      return store.status().member().clusterId();
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return 0;
    }
  }

  /** Shows the preview, and writes. The source follows the revision in messages. */
  private int restore(Metastore store, PastKeys past, String source) throws IOException {
    Restoration plan = Restoration.of(store, selection.keys(), past).with(keepNew, leased);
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
        "%s (%d created, %d updated, %d deleted) to revision %d%s"
            .formatted(
                Notation.count(preview.writes(), "key"),
                preview.created(),
                preview.updated(),
                preview.deleted(),
                past.revision(),
                source);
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
          : "Revision "
              + plan.base()
              + " is compacted too, so only a backup can undo it: see --from.";
    }
    // A time such as '10m ago' would be another one by then.
    boolean isTime = point != null && !PastPoint.isRevision(point);
    return undo(plan)
        + " To finish it, run the command again"
        + (isTime ? ", with --rev " + plan.past().revision() + " in place of the time." : ".");
  }

  @Override
  CommandFailure explain(MetastoreException e) {
    if (e.code() != ErrorCode.COMPACTED) {
      return super.explain(e);
    }
    return new CommandFailure(
        ExitCodes.NOT_FOUND,
        from == null
            ? ClusterFailures.reason(e) + ": add --from with an archive or a snapshot that has it"
            : "the revision of the preview has been compacted: run the command again");
  }

  private String undo(Restoration plan) {
    return "--rev "
        + plan.base()
        + (leased ? " --leased" : "")
        + (keepNew ? " without --keep-new" : "")
        + (from == null ? "" : (keepNew ? " and" : " without") + " --from")
        + " undoes it.";
  }
}
