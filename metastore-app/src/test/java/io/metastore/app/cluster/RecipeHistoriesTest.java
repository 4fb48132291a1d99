package io.metastore.app.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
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
