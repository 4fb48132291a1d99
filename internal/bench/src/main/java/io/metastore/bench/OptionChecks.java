package io.metastore.bench;

import io.metastore.tools.terminal.StandardStreams;
import java.time.Duration;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Checks of option values. Each failure is one line with the allowed values. */
final class OptionChecks {
  private final CommandLine command;

  /** Creates checks for the options of a command. */
  OptionChecks(CommandLine command) {
    this.command = command;
  }

  StandardStreams streams() {
    return BenchCommand.streams(command);
  }

  void between(String option, long value, long min, long max) {
    allow(value >= min && value <= max, option, value, "must be from " + min + " to " + max);
  }

  void positive(String option, Duration value) {
    allow(!value.isZero(), option, 0, "must be longer than 0s");
  }

  /** Checks any other condition. */
  void allow(boolean condition, String option, Object value, String allowed) {
    if (!condition) {
      throw refused(option, value, allowed);
    }
  }

  /** Returns the error for a file that an option names. */
  ParameterException refused(String message) {
    return new ParameterException(command, message);
  }

  /** Returns the error for an option, in the form of picocli's own errors. */
  ParameterException refused(String option, Object value, String allowed) {
    return new ParameterException(
        command, "Invalid value for option '" + option + "': '" + value + "' " + allowed);
  }
}
