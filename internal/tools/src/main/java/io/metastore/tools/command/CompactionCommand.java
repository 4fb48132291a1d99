package io.metastore.tools.command;

import io.metastore.api.ClusterOperation;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore compact}. */
@Command(
    name = "compact",
    description = "Discard the history before a revision, after a confirmation.")
final class CompactionCommand extends ConnectedCommand {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = PastPoint.LABEL,
      description = "The oldest revision or time that stays readable.")
  private @Nullable String revision;

  @Option(
      names = "--keep",
      paramLabel = "<n>",
      description = "Keep so many revisions before the current one.")
  private @Nullable Long keep;

  @Mixin private ConsentFlags consent = new ConsentFlags();

  @Override
  String permission() {
    return Remedies.operation(ClusterOperation.COMPACT);
  }

  @Override
  int run(Metastore store) throws IOException {
    long mark;
    if (revision != null && keep == null) {
      mark = PastPoint.revision(store, out(), "<revision>", revision, 1);
    } else if (keep != null && revision == null) {
      long writes = Notation.atLeast(0, "--keep", keep);
      mark =
          Math.max(
              1,
              reports().revisionBack(writes).orElseGet(() -> store.status().revision() - writes));
    } else {
      throw CommandFailure.usage("give either a revision or --keep");
    }
    String history = "the history before revision " + mark;
    OutputRow row = new OutputRow().with("revision", mark);
    if (consent.isDryRun()) {
      out().result(row, "Would discard " + history + ".");
      return 0;
    }
    consent.require(this, "Discard " + history);
    try {
      store.compact(mark);
      out().result(row, "Discarded " + history + ".");
    } catch (RefusedException e) {
      if (e.code() != ErrorCode.COMPACTED) {
        throw e;
      }
      out().result(row, "An earlier compaction has discarded " + history + ".");
    }
    return 0;
  }
}
