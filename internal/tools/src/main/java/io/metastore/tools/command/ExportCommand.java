package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.error.MetastoreException;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.ProgressBar;
import io.metastore.tools.transfer.KeyFileFormat;
import io.metastore.tools.transfer.KeyFileWriter;
import io.metastore.tools.transfer.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore export}. */
@Command(name = "export", description = "Write the keys of a prefix as JSON or YAML.")
final class ExportCommand extends ConnectedCommand {
  @Mixin private KeySyntax syntax = new KeySyntax();

  @Parameters(index = "0", paramLabel = "<prefix>", description = "The prefix; '' for all keys.")
  private String prefix = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "<file>",
      description = "File to create. Default, or -: standard output.")
  private @Nullable Path file;

  @Option(names = "--overwrite", description = "Replace the file if it exists.")
  private boolean overwrite;

  @Option(
      names = "--format",
      paramLabel = "json|yaml",
      description = "Default: by the name of the file, otherwise json.")
  private @Nullable KeyFileFormat format;

  @Option(
      names = {"--rev", "--at"},
      paramLabel = PastPoint.LABEL,
      description = "Export an earlier revision, or that of a time such as '10m ago'.")
  private String point = "0";

  @Option(names = "--relative", description = "Leave the prefix out of the keys.")
  private boolean relative;

  @Option(names = "--leased", description = "Also export keys with a lease, without the lease.")
  private boolean leased;

  private long exported;
  private long skipped;

  @Override
  String permission() {
    return Remedies.keys("read", syntax.prefix(prefix), true);
  }

  @Override
  int run(Metastore store) throws IOException {
    if (Path.of("-").equals(file)) {
      file = null;
    }
    if (file != null && !overwrite && Files.exists(file)) {
      throw CommandFailure.usage(file + " exists: choose another name, or add --overwrite");
    }
    Range range = Range.of(Keys.prefix(syntax.prefix(prefix)));
    long revision = PastPoint.revision(store, out(), "--rev", point, 0);
    RangeResult all = store.range(range.countOnly().at(revision));
    Range fixed = range.at(revision == 0 ? all.revision() : revision);
    if (file == null && out().isTerminal()) {
      write(store, fixed, text -> out().exact(Bytes.of(text)), done -> {});
    } else {
      try (ProgressBar bar = out().progress("Exporting", all.count())) {
        if (file == null) {
          write(store, fixed, text -> out().exact(Bytes.of(text)), bar::show);
        } else {
          WholeFile.write(file, to -> write(store, fixed, text -> append(to, text), bar::show));
        }
      }
    }
    if (skipped > 0) {
      out().note("Skipped " + Notation.count(skipped, "key") + " with a lease; see --leased.");
    }
    if (file != null) {
      out()
          .result(
              new OutputRow()
                  .with("keys", exported)
                  .with("skipped", skipped)
                  .with("revision", fixed.revision()),
              "Exported "
                  + Notation.count(exported, "key")
                  + " at revision "
                  + fixed.revision()
                  + ".");
    }
    return 0;
  }

  private void write(Metastore store, Range range, Consumer<String> text, LongConsumer progress) {
    KeyFileWriter writer =
        new KeyFileWriter(
            format != null
                ? format
                : KeyFileFormat.of(String.valueOf(file)).orElse(KeyFileFormat.JSON),
            text);
    int start = relative ? syntax.prefix(prefix).size() : 0;
    long done = 0;
    try {
      for (Iterator<KeyValue> all = store.stream(range).iterator(); all.hasNext(); ) {
        KeyValue entry = all.next();
        if (entry.lease() == 0 || leased) {
          writer.add(Bytes.copyOf(entry.key().asByteBuffer().position(start)), entry.value());
        } else {
          skipped++;
        }
        progress.accept(++done);
      }
    } catch (MetastoreException e) {
      writer.breakOff();
      throw e;
    }
    exported = writer.finish();
  }

  private static void append(Writer file, String text) {
    try {
      file.write(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
