package io.metastore.tools.command;

import io.metastore.api.Bytes;
import io.metastore.api.QuotaUse;
import io.metastore.protocol.QuotaFigures;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.quota.QuotaChange;
import io.metastore.tools.quota.QuotaFields;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import io.metastore.tools.terminal.SafeText;
import io.metastore.tools.terminal.TextStyle;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command {@code metastore quota}. */
@Command(name = "quota", description = "Limit the bytes and the keys of prefixes.")
final class PrefixQuotaCommand extends ClientCommand {
  @Command(name = "list", description = "List the quotas, each limit beside its use.")
  int list() throws IOException {
    return connected(
        store -> {
          List<QuotaUse> quotas = store.admin().quotas();
          boolean forPeople = out().isTerminal() && !out().isJson();
          out().table(quotas.stream().map(forPeople ? PrefixQuotaCommand::row : QuotaFields::of));
          if (quotas.isEmpty()) {
            out().note("No quota applies to the keys that you may use.");
          }
          return 0;
        });
  }

  private static OutputRow row(QuotaUse use) {
    TextStyle style = use.share() > QuotaFigures.WARNING_SHARE ? TextStyle.YELLOW : TextStyle.PLAIN;
    return new OutputRow()
        .with("prefix", use.quota().prefix())
        .with("bytes", bytes(use))
        .with("of_which_history", Notation.size(use.historyBytes()))
        .with("keys", keys(use))
        .with(
            "used", QuotaFigures.percent(use.share()) + " %" + (use.complete() ? "" : ", counting"))
        .styled(use.share() >= 1 ? TextStyle.RED : style);
  }

  private static String bytes(QuotaUse use) {
    long limit = use.quota().bytesMax().orElse(0);
    return Notation.size(use.bytes()) + (limit == 0 ? "" : " of " + Notation.size(limit));
  }

  private static String keys(QuotaUse use) {
    long limit = use.quota().keysMax().orElse(0);
    return use.keys() + (limit == 0 ? "" : " of " + limit);
  }

  @Command(name = "set", description = "Set a quota. A limit that you leave out stays as it is.")
  int set(
      @Parameters(paramLabel = "<prefix>") String prefix,
      @Option(
              names = "--bytes",
              paramLabel = "<size>",
              description = "Limit of the keys, values and history, such as 2GiB, or none.")
          @Nullable String bytes,
      @Option(
              names = "--keys",
              paramLabel = "<n>",
              description = "Limit of the number of keys, or none.")
          @Nullable String keys,
      @Mixin KeySyntax syntax)
      throws IOException {
    return locally(
        () -> {
          QuotaChange change = new QuotaChange(syntax.prefix(prefix), bytes, keys, "--");
          return connected(store -> print(change.applyTo(store.admin())));
        });
  }

  private int print(QuotaUse use) {
    String prefix = SafeText.key(use.quota().prefix());
    String sentence =
        "Set the quota of %s. Bytes: %s. Keys: %s.".formatted(prefix, bytes(use), keys(use));
    out().result(QuotaFields.of(use), sentence);
    if (use.share() >= 1) {
      out().note("The prefix is at a limit already, so puts that add to it are refused.");
    }
    if (!use.complete()) {
      out().note("The cluster still counts. `metastore quota list` will show the whole use.");
    }
    return 0;
  }

  @Command(name = "remove", description = "Remove the quota of exactly this prefix.")
  int remove(@Parameters(paramLabel = "<prefix>") String text, @Mixin KeySyntax syntax)
      throws IOException {
    return connected(
        store -> {
          Bytes prefix = syntax.prefix(text);
          if (!store.admin().removeQuota(prefix)) {
            throw new CommandFailure(
                ExitCodes.NOT_FOUND,
                "the prefix " + SafeText.key(prefix) + " has no quota: see `metastore quota list`");
          }
          return done("Removed the quota of " + SafeText.key(prefix) + ".");
        });
  }
}
