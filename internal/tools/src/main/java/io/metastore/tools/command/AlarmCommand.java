package io.metastore.tools.command;

import io.metastore.api.Alarm;
import io.metastore.tools.ExitCodes;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Command {@code metastore alarm}. */
@Command(name = "alarm", description = "List and disarm alarms.")
final class AlarmCommand extends ClientCommand {
  @Command(name = "list", description = "List the raised alarms.")
  int list() throws IOException {
    return connected(store -> print(store.admin().alarms(), alarm -> true));
  }

  @Command(name = "disarm", description = "Disarm the alarms NOSPACE, and list them.")
  int disarm(
      @Option(names = "--corrupt", description = "Disarm the alarms CORRUPT too.") boolean corrupt)
      throws IOException {
    Predicate<Alarm> chosen = alarm -> corrupt || alarm.kind() == Alarm.Kind.NO_SPACE;
    return connected(
        store -> {
          List<Alarm> raised = store.admin().alarms();
          print(raised, chosen.and(store.admin()::disarm));
          if (!raised.stream().allMatch(chosen)) {
            throw new CommandFailure(
                ExitCodes.FAILED,
                "the alarm CORRUPT stays, because it guards damaged data or the source of a"
                    + " migration: see `metastore status`. To end it too, add --corrupt");
          }
          return 0;
        });
  }

  private static OutputRow row(Alarm alarm) {
    return new OutputRow()
        .with("member", Notation.id(alarm.memberId()))
        .with("alarm", alarm.kind().name().replace("_", ""));
  }

  /** Prints each alarm after its step, so that a failure leaves a list of what was done. */
  private int print(List<Alarm> alarms, Predicate<Alarm> step) {
    out().table(alarms.stream().filter(step).map(AlarmCommand::row));
    if (alarms.isEmpty()) {
      out().note("No alarm is raised.");
    }
    return 0;
  }
}
