package io.metastore.app.extremes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.support.model.Answer;
import io.metastore.support.model.Command;
import io.metastore.support.model.Model;
import io.metastore.support.model.Subject;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * Model of the keys of one workload, with the revisions of the cluster. A revision that belongs to
 * no write of the workload is a small put. While no write is recorded, any thread may check reads.
 */
final class Oracle {
  private static final int CONTEXT_CHARS = 150;

  private final Model model = new Model(new Subject.Limits(Integer.MAX_VALUE, 1));
  private final ReentrantLock reading = new ReentrantLock();

  Oracle(Command.Grant lease) {
    model.execute(lease);
  }

  /** Executes concurrent writes in the order of their revisions, and checks their answers. */
  void record(Collection<Write.Done> writes) {
    for (Write.Done write :
        writes.stream().sorted(Comparator.comparingLong(Write.Done::revision)).toList()) {
      while (model.revision() < write.revision() - 1) {
        model.execute(Client.SMALL_PUT);
      }
      Answer expected = model.execute(write.command());
      assertEquals(model.revision(), write.revision(), "revision of a write");
      write.answer().ifPresent(answer -> compare(expected, answer));
    }
  }

  /** Returns the check of the answers to a read or a watch. Several reads may ask at once. */
  Consumer<Answer> expect(Command read) {
    reading.lock();
    try {
      Answer expected = model.execute(read);
      long revision = model.revision();
      return answer -> compare(expected, notAfter(revision, answer));
    } finally {
      reading.unlock();
    }
  }

  /** Lowers the revisions of an answer's headers, which the small puts keep raising. */
  private static Answer notAfter(long revision, Answer answer) {
    return switch (answer) {
      case Answer.Found found ->
          new Answer.Found(
              Math.min(revision, found.revision()), found.keys(), found.more(), found.count());
      case Answer.Executed txn ->
          new Answer.Executed(
              Math.min(revision, txn.revision()),
              txn.succeeded(),
              txn.answers().stream().map(part -> notAfter(revision, part)).toList());
      case Answer.LeaseDetails lease ->
          new Answer.LeaseDetails(
              Math.min(revision, lease.revision()), lease.id(), lease.ttl(), lease.keys());
      default -> answer;
    };
  }

  private static void compare(Answer expected, Answer actual) {
    if (!expected.equals(actual)) {
      String right = expected.toString();
      String wrong = actual.toString();
      int at = Arrays.mismatch(right.toCharArray(), wrong.toCharArray());
      throw new AssertionError(
          "wrong answer\n  model:  " + around(right, at) + "\n  member: " + around(wrong, at));
    }
  }

  private static String around(String text, int at) {
    return text.substring(
        Math.max(0, at - CONTEXT_CHARS), Math.min(text.length(), at + CONTEXT_CHARS));
  }
}
