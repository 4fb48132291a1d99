package io.metastore.tools.command;

import io.metastore.api.Metastore;
import io.metastore.protocol.history.BatchedWrites;
import io.metastore.protocol.history.BatchedWrites.TxnCount;
import io.metastore.protocol.history.BatchedWrites.Write;
import io.metastore.protocol.history.BatchedWrites.Written;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.OutputTable;
import io.metastore.tools.terminal.ProgressBar;
import io.metastore.tools.transfer.Base64Fields;
import io.metastore.tools.transfer.KeyFile;
import io.metastore.tools.transfer.KeyFileFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore import}. */
@Command(
    name = "import",
    description = {
      "Write the keys of a JSON or YAML file.",
      "The file is a mapping of keys to values, or comes from `metastore export`,"
          + " `etcdctl get -w json` or `consul kv export`. It is checked completely before the"
          + " first write. Existing keys are overwritten, and other keys stay."
    })
final class ImportCommand extends ClientCommand {
  /** Least room that a put needs besides its key and value. More would refuse stored entries. */
  private static final int FRAMING_BYTES = 6;

  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(index = "0", paramLabel = "<file>", description = "The file; - for standard input.")
  private String name = "";

  @Option(names = "--prefix", paramLabel = "<prefix>", description = "Put this before each key.")
  private String prefix = "";

  @Option(
      names = "--format",
      paramLabel = "json|yaml",
      description = "Default: by the name of the file, otherwise by its beginning.")
  private @Nullable KeyFileFormat format;

  @Option(names = "--dry-run", description = "Check the file and list its keys; write nothing.")
  private boolean dryRun;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "<n>",
      description = "The server's flag of this name, which limits an entry. Default: 1572864")
  private int requestBytesMax = 1_572_864;

  @Option(
      names = "--leased",
      description = "Also import keys that had a lease. New ones never expire.")
  private boolean leased;

  @Mixin private NoLeaseFlag noLease = new NoLeaseFlag();

  @Option(
      names = "--base64",
      paramLabel = "none|values|all",
      description =
          "Whether values, or keys and values, are in Base64. Default: by the form of the file.")
  private Base64Fields encoding = Base64Fields.AUTO;

  private long keys;
  private long skipped;

  // An export of empty values cannot be told from one without values, so it replaces no value.
  private boolean keysOnly = true;

  @Override
  String permission() {
    return Remedies.eachKey("write", "that --dry-run lists, or with --prefix for their prefix");
  }

  @Override
  public Integer call() throws IOException {
    return dryRun
        ? locally(() -> withFile(this::list))
        : connected(store -> withFile(file -> write(store, file)));
  }

  /** Work with a checked file. */
  @FunctionalInterface
  private interface FileWork {
    void run(KeyFile file) throws IOException;
  }

  private int withFile(FileWork work) throws IOException {
    Notation.atLeast(1024, "--max-request-bytes", requestBytesMax);
    String label = name.equals("-") ? "standard input" : name;
    try (FileChannel channel = open()) {
      KeyFileFormat chosen = format != null ? format : KeyFileFormat.of(name).orElse(null);
      KeyFile file =
          new KeyFile(
              channel,
              label,
              chosen != null ? chosen : KeyFile.guessFormat(channel, label),
              encoding,
              syntax.prefix(prefix),
              requestBytesMax - FRAMING_BYTES);
      TxnCount transactions = new TxnCount();
      try (ProgressBar bar = out().progress("Checking", channel.size())) {
        file.check(
                entry -> {
                  keysOnly &= entry.valueOmitted();
                  if (!isWanted(entry)) {
                    skipped++;
                    return;
                  }
                  keys++;
                  if (!entry.remark().isEmpty()) {
                    out().note(label + ":" + entry.line() + ": " + entry.remark());
                  }
                  transactions.add(Write.put(entry.key(), entry.value()));
                },
                bar::show)
            .forEach(out()::note);
      }
      if (keysOnly && keys > 0) {
        out().note("No entry has a value, as after --keys-only. New keys get an empty one.");
      }
      if (skipped > 0) {
        out().note("Skipped " + Notation.count(skipped, "key") + " with a lease; see --leased.");
      }
      RestoreCommand.noteTransactions(out(), "import", transactions.transactions());
      work.run(file);
    }
    return 0;
  }

  /** Opens the file. A pipe is copied into a temporary file, because it is read more than once. */
  private FileChannel open() throws IOException {
    Path path = Path.of(name);
    boolean piped = name.equals("-");
    if (!piped && Files.isDirectory(path)) {
      throw CommandFailure.usage(name + " is a folder");
    }
    if (!piped && Files.isRegularFile(path)) {
      return FileChannel.open(path);
    }
    try (InputStream in = piped ? streams().in() : Files.newInputStream(path)) {
      FileChannel copy =
          FileChannel.open(
              Files.createTempFile("metastore-import", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      try {
        in.transferTo(Channels.newOutputStream(copy));
        return copy;
      } catch (IOException e) {
        copy.close();
        throw e;
      }
    }
  }

  private boolean isWanted(KeyFile.Entry entry) {
    return leased || !entry.leased();
  }

  private void read(KeyFile file, Consumer<KeyFile.Entry> wanted) throws IOException {
    file.read(
        entry -> {
          if (isWanted(entry)) {
            wanted.accept(entry);
          }
        },
        bytes -> {});
  }

  private void list(KeyFile file) throws IOException {
    try (OutputTable table = out().table()) {
      read(
          file,
          entry ->
              table.add(new OutputRow().with("key", entry.key()).with("value", entry.value())));
    }
    out().note("Would write " + Notation.count(keys, "key") + ".");
  }

  private void write(Metastore store, KeyFile file) throws IOException {
    Written written;
    try (BulkWrite bulk = new BulkWrite(this, "Importing", keys)) {
      BatchedWrites writes = new BatchedWrites(store, bulk::progress);
      written =
          bulk.run(
              () -> {
                read(file, entry -> writes.add(write(entry)));
                return requireNoValueLost(writes.finish());
              },
              cause -> undo(writes.previousRevision()) + " To finish it, run the import again.");
      NoLeaseFlag.noteKept(out(), writes);
    }
    out()
        .result(
            new OutputRow()
                .with("keys", written.written())
                .with("transactions", written.transactions())
                .with("revision", written.revision())
                .with("skipped", skipped == 0 ? null : skipped),
            "Imported %s in %s."
                .formatted(
                    Notation.count(written.written(), "key"),
                    Notation.count(written.transactions(), "transaction")));
  }

  private Write write(KeyFile.Entry entry) {
    return keysOnly
        ? new Write(entry.key(), Optional.of(entry.value()), OptionalLong.of(0), false)
        : noLease.put(entry.key(), entry.value());
  }

  private static Written requireNoValueLost(Written written) {
    if (written.conflicts().isEmpty()) {
      return written;
    }
    throw new CommandFailure(
        ExitCodes.CONFLICT,
        OutputTable.beginning(written.conflicts().getFirst())
            + " would lose its value: export without --keys-only, or delete the key first");
  }

  private static String undo(long revision) {
    return revision == 0
        ? "`metastore history` of the first key shows the revision that undoes it."
        : "`metastore restore` of these keys with --rev "
            + revision
            + " undoes it; keys that had a lease need --leased.";
  }
}
