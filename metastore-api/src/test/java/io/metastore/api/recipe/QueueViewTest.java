package io.metastore.api.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Bytes;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.RangeResult;
import io.metastore.api.Watch;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class QueueViewTest {
  private final QueueView view = new QueueView(QueueKeys.of("lock", QueueKeys.Form.LOCK));

  private static <T> T fake(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  @Test
  void unexpectedFailureOnTheThreadOfTheStoreEndsTheCopy() {
    Watch watch =
        fake(
            Watch.class,
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "onActivity" -> {
                    assertThrows(IllegalStateException.class, ((Runnable) arguments[0])::run);
                    assertThatNobodyWaits();
                    yield null;
                  }
                  case "poll" -> throw new IllegalStateException("broken");
                  default -> null;
                });
    RangeResult empty = new RangeResult(1, List.of(), false, 0);
    view.follow(
        fake(
            Metastore.class,
            (proxy, method, arguments) -> method.getName().equals("range") ? empty : watch));
  }

  private void assertThatNobodyWaits() {
    Lease lease =
        fake(
            Lease.class,
            (proxy, method, arguments) -> {
              throw new AssertionError("the copy still serves its waiter");
            });
    Place place = new Place(Bytes.of("lock/1"), 2, lease);
    assertEquals(OptionalLong.empty(), view.awaitFirst(place, Long.MAX_VALUE));
  }
}
