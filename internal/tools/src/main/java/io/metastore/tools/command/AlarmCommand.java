package io.metastore.tools.command;

import io.metastore.api.Alarm;
import io.metastore.tools.terminal.OutputRow;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;

/** Command {@code metastore alarm}. */
@Command(name = "alarm", description = "List and disarm alarms.")
final class AlarmCommand extends ClientCommand {
  @Command(name = "list", description = "List the raised alarms.")
  int list() throws IOException {
    return connected(store -> print(store.admin().alarms(), alarm -> true));
  }

  @Command(name = "disarm", description = "Disarm all alarms, and list them.")
  int disarm() throws IOException {
    return connected(store -> print(store.admin().alarms(), store.admin()::disarm));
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
