package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.app.cluster.BarrierHistory.Pass;
import io.metastore.app.cluster.HoldHistory.Hold;
import io.metastore.core.message.Event;
import io.metastore.core.message.KeyValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Tests of the checks of recipes, with good and bad histories. */
final class RecipeHistoriesTest {
  /** Three contenders join, and the first leaves in revision 6. */
  private static final List<Event> QUEUE =
      List.of(put("q/a", 2), put("q/b", 3), put("q/c", 4), delete("q/a", 6));

  /** One transaction writes two keys, and a later one deletes one of them. */
  private static final List<Event> KEYS =
      List.of(put("c/a", 2), put("c/b", 2), put("other", 3), delete("c/a", 4));

  private static Event put(String key, long revision) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("v"))
                .setCreateRevision(revision)
                .setModRevision(revision))
        .build();
  }

  private static Event delete(String key, long revision) {
    return put(key, revision).toBuilder().setType(Event.EventType.DELETE).build();
  }

  private static void check(int permits, Hold... holds) {
    HoldHistory history = new HoldHistory("q", permits);
    List.of(holds).forEach(history::add);
    history.check(QUEUE);
  }

  private static void checkAfterRevision3(long revision, Map<String, String> values) {
    CacheHistory history = new CacheHistory("c/");
    history.add(3, Map.of("c/a", "v", "c/b", "v"));
    history.add(revision, values);
    history.check(KEYS);
  }

  private static void assertFound(String text, Executable check) {
    String message = String.valueOf(assertThrows(AssertionError.class, check).getMessage());
    assertTrue(message.contains(text), message);
  }

  @Test
  void goodHistoriesPass() {
    check(1, new Hold(2, 10, 20, 5), new Hold(3, 21, 30, 7));
    check(2, new Hold(3, 10, 40, 5), new Hold(2, 11, 20, 5), new Hold(4, 21, 30, 7));
    check(1, new Hold(3, 10, 30, 7), new Hold(2, 20, 20, 0));
    checkAfterRevision3(4, Map.of("c/b", "v"));
  }

  @Test
  void tooManyHoldersAreFound() {
    assertFound("too many", () -> check(1, new Hold(2, 10, 20, 0), new Hold(3, 19, 30, 0)));
    assertFound(
        "too many",
        () -> check(2, new Hold(2, 10, 40, 0), new Hold(3, 11, 40, 0), new Hold(4, 30, 31, 0)));
  }

  @Test
  void tokenThatDoesNotGrowIsFound() {
    assertFound("did not grow", () -> check(1, new Hold(3, 10, 20, 0), new Hold(2, 21, 30, 0)));
  }

  @Test
  void overtakingAndWritesOfFormerHoldersAreFound() {
    assertFound("not at the front", () -> check(1, new Hold(3, 10, 20, 5)));
    assertFound("not at the front", () -> check(2, new Hold(4, 10, 20, 5)));
    assertFound("not at the front", () -> check(1, new Hold(2, 10, 20, 7)));
  }

  @Test
  void readersMayOverlapButNotWithAWriter() {
    Hold reader = new Hold(3, 10, 40, 0, true);
    check(1, reader, new Hold(2, 11, 20, 0, true), new Hold(4, 41, 50, 0));
    assertFound("too many", () -> check(1, reader, new Hold(4, 39, 50, 0)));
    assertFound("too many", () -> check(1, new Hold(2, 5, 11, 0), reader));
    assertFound("did not grow", () -> check(1, reader, new Hold(2, 41, 50, 0)));
    assertFound("did not grow", () -> check(1, new Hold(4, 1, 5, 0), reader));
  }

  @Test
  void readerThatOvertakesAWriterIsFound() {
    List<Event> queue =
        List.of(put("q/read/a", 2), put("q/read/b", 3), put("q/write/c", 4), put("q/read/d", 5));
    HoldHistory history = new HoldHistory("q", 1);
    history.add(new Hold(3, 10, 20, 6, true));
    history.check(queue);
    history.add(new Hold(5, 10, 20, 6, true));
    assertFound("not at the front", () -> history.check(queue));
  }

  private static Event passed(String key, long revision, long version) {
    Event.Builder event = put(key, revision).toBuilder();
    event.getKvBuilder().setValue(ByteString.copyFromUtf8("passed")).setVersion(version);
    return event.build();
  }

  private static void checkBarrier(List<Event> events, Pass... passes) {
    BarrierHistory history = new BarrierHistory("b", 2);
    List.of(passes).forEach(history::add);
    history.check(events);
  }

  @Test
  void wrongRoundsOfABarrierAreFound() {
    List<Event> round = List.of(passed("b/a", 4, 2), passed("b/b", 4, 2));
    Pass first = new Pass(4, 10, 30);
    checkBarrier(round, first, new Pass(4, 20, 40));
    assertFound("before the last arrival", () -> checkBarrier(round, first, new Pass(4, 31, 40)));
    assertFound("without being counted", () -> checkBarrier(round, first, first, first));
    assertFound("did not pass", () -> checkBarrier(round, first));
    assertFound("counted 1 keys", () -> checkBarrier(round.subList(0, 1), first));
    assertFound("did not wait", () -> checkBarrier(List.of(passed("b/a", 4, 3))));
  }

  @Test
  void cacheThatGoesBackIsFound() {
    assertFound("went back", () -> checkAfterRevision3(1, Map.of()));
  }

  @Test
  void missedDeletionAndHalfATransactionAreFound() {
    assertFound("but the store", () -> checkAfterRevision3(4, Map.of("c/a", "v", "c/b", "v")));
    CacheHistory half = new CacheHistory("c/");
    half.add(2, Map.of("c/a", "v"));
    assertFound("but the store", () -> half.check(KEYS));
  }
}
