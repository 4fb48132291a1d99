package io.metastore.support.model;

import io.metastore.support.model.Command.AllAlarms;
import io.metastore.support.model.Command.AllLeases;
import io.metastore.support.model.Command.HashAt;
import io.metastore.support.model.Command.LeaseKeys;
import io.metastore.support.model.Command.Range;
import io.metastore.support.model.Command.Watch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One run of a program on a subject and on a model of its own. */
final class ModelRun {
  /** After a crash or restart, every sixteenth revision is compared. */
  private static final int SAMPLE_INTERVAL = 16;

  private final Subject subject;
  private final Model model;
  private final List<Step> done = new ArrayList<>();
  // Hashes by revision and compacted revision: a hash depends on these two alone.
  private final Map<List<Long>, Long> hashes = new HashMap<>();

  private ModelRun(Subject subject, Subject.Limits limits) {
    this.subject = subject;
    this.model = new Model(limits);
  }

  /**
   * Runs a program, which is given as one seed for each step.
   *
   * @return the first difference, if there is one
   */
  static Optional<Difference> of(List<Long> program, Subject subject, Subject.Limits limits) {
    ModelRun run = new ModelRun(subject, limits);
    try {
      for (long seed : program) {
        Step step = RandomSteps.of(seed, run.model);
        run.done.add(step);
        run.execute(step);
      }
      run.compareAll(1);
      return Optional.empty();
    } catch (MismatchException | AssertionError | RuntimeException e) {
      // Every failure of a run is one of the subject, and the program so far reproduces it.
      return Optional.of(new Difference(program.subList(0, run.done.size()), run.done, e));
    }
  }

  /** Executes one drain. Returns the number of commands that the subject has taken into it. */
  private int drain(List<Command> commands) throws MismatchException {
    long before = model.revision();
    List<Answer> answered = subject.write(commands);
    for (int i = 0; i < Math.max(1, answered.size()); i++) {
      compare(commands.get(i), model.execute(commands.get(i)), answered.get(i));
    }
    List<KeyChange> events = new ArrayList<>();
    for (long at = before + 1; at <= model.revision(); at++) {
      events.addAll(model.events(at));
    }
    compare("the events of the watcher", events, subject.receivedEvents());
    return answered.size();
  }

  private void execute(Step step) throws MismatchException {
    switch (step) {
      case Step.Write write -> {
        List<Command> rest = write.drain();
        while (!rest.isEmpty()) {
          rest = rest.subList(drain(rest), rest.size());
        }
      }
      case Step.Read read -> compare(read.command());
      case Step.Flush flush -> subject.flush();
      case Step.Crash crash -> {
        subject.crash();
        compareAll(SAMPLE_INTERVAL);
      }
      case Step.Restart restart -> {
        subject.restart();
        compareAll(SAMPLE_INTERVAL);
      }
      case Step.Purge purge -> subject.purge(purge.changesMax());
    }
  }

  /** Compares every nth retained revision, the whole history, leases, alarms and the hash. */
  private void compareAll(int every) throws MismatchException {
    for (long at = model.revision(); at >= model.oldest(); at -= every) {
      compare(Range.at(KeyInterval.all(), at));
    }
    compare(Range.at(KeyInterval.all(), model.oldest()));
    compare(new Watch(KeyInterval.all(), model.oldest(), true, true, true));
    compare(new AllLeases());
    compare(new AllAlarms());
    compare(new HashAt(model.revision()));
    for (long id : model.leases().keySet()) {
      compare(new LeaseKeys(id));
    }
    subject.verify(model);
  }

  private void compare(Command command) throws MismatchException {
    Answer answered = subject.read(command);
    compare(command, adaptExpected(model.execute(command), answered), answered);
  }

  /**
   * Completes the expected answer with what the model does not have. A hash must be the same as in
   * earlier answers for the same history, also after a purge or crash.
   */
  private Answer adaptExpected(Answer expected, Answer answered) {
    if (expected instanceof Answer.Hashed at && answered instanceof Answer.Hashed actual) {
      List<Long> history = List.of(at.hashRevision(), at.compactRevision());
      long hash = hashes.computeIfAbsent(history, key -> actual.hash());
      return new Answer.Hashed(at.revision(), hash, at.compactRevision(), at.hashRevision());
    }
    return expected;
  }

  private static void compare(Object what, Object expected, Object answered)
      throws MismatchException {
    if (!expected.equals(answered)) {
      throw new MismatchException(what, expected, answered);
    }
  }

  /** Difference between two answers. */
  private static final class MismatchException extends Exception {
    private static final long serialVersionUID = 1;

    MismatchException(Object what, Object expected, Object answered) {
      super(
          "%s%n  expected %s%n  answered %s"
              .formatted(readable(what), readable(expected), readable(answered)));
    }
  }

  /** Returns a text with escapes for all bytes that are not printable. */
  static String readable(Object what) {
    StringBuilder text = new StringBuilder();
    for (char c : what.toString().toCharArray()) {
      if (c >= ' ' && c < 0x7f) {
        text.append(c);
      } else {
        text.append("\\x%02x".formatted((int) c));
      }
    }
    return text.toString();
  }
}
