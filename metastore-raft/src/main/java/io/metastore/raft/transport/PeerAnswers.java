package io.metastore.raft.transport;

import io.metastore.core.task.TaskScope;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Outcome of one question to many addresses. Each address is asked once, on a thread of its own, so
 * silent addresses delay the caller by one timeout together. Both maps are sorted by address.
 *
 * @param failures why the other addresses gave no answer
 */
public record PeerAnswers<T>(Map<String, T> answers, Map<String, IOException> failures) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAnswers.class);

  /** Question to one address. It limits its own time. An unchecked exception is a bug. */
  @FunctionalInterface
  public interface Question<T> {
    /** Asks once. Blocks. */
    T ask(String address) throws IOException, InterruptedException;
  }

  /** Asks all addresses at once, on threads with the given name. Blocks. */
  public static <T> PeerAnswers<T> gather(
      String name, Collection<String> addresses, Question<T> question) throws InterruptedException {
    return gather(name, addresses, question, answer -> List.of());
  }

  /** Also asks the {@code further} addresses of each answer, as soon as that answer has come. */
  public static <T> PeerAnswers<T> gather(
      String name,
      Collection<String> addresses,
      Question<T> question,
      Function<T, Collection<String>> further)
      throws InterruptedException {
    var found = new PeerAnswers<T>(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    Set<String> asked = ConcurrentHashMap.newKeySet();
    try (TaskScope scope = TaskScope.open(name)) {
      final class Round {
        void begin(Collection<String> next) {
          next.stream().filter(asked::add).forEach(at -> scope.fork(at, () -> ask(at)));
        }

        void ask(String address) throws InterruptedException {
          try {
            T answer = question.ask(address);
            found.answers.put(address, answer);
            begin(further.apply(answer));
          } catch (IOException e) {
            LOG.debug("{}: no answer from {}", name, address, e);
            found.failures.put(address, e);
          }
        }
      }
      new Round().begin(addresses);
      scope.join();
    } catch (ExecutionException e) {
      throw new IllegalStateException(name + ": the peers were not asked", e.getCause());
    }
    return found;
  }
}
