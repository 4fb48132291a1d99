package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.InstanceRegistry;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.UnavailableException;
import io.metastore.testkit.Await;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The close of a registration while its callback for further keys runs. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RegistrationCloseTest {
  @RegisterExtension static final SharedStore SHARED = new SharedStore();

  private final Metastore store = SHARED.store();
  private final InstanceRegistry registry = store.registry("/all");
  private final CompletableFuture<InstanceRegistry.Registration> me = new CompletableFuture<>();
  private final CompletableFuture<Void> reached = new CompletableFuture<>();

  @Test
  void callbackMayCloseItsRegistration() throws Exception {
    registerAgainWith(
        () -> {
          me.join().close();
          reached.complete(null);
        });
    reached.get(1, TimeUnit.MINUTES);
    awaitNothingLeft();
  }

  @Test
  void closeEndsACallbackThatConsumesTheInterrupt() throws Exception {
    registerAgainWith(
        () -> {
          reached.complete(null);
          while (!Thread.interrupted()) {
            LockSupport.park();
          }
        });
    reached.get(1, TimeUnit.MINUTES);
    me.join().close();
    awaitNothingLeft();
  }

  @Test
  void interruptThatACallbackLeavesIsNoClose() throws Exception {
    AtomicBoolean failed = new AtomicBoolean();
    registerAgainWith(
        () -> {
          Thread.currentThread().interrupt();
          if (!failed.getAndSet(true)) {
            throw new UnavailableException(ErrorCode.OTHER, "a failure of this test's callback");
          }
          reached.complete(null);
        });
    reached.get(1, TimeUnit.MINUTES);
    Await.until("the key is back", () -> registry.instances().containsKey("me"));
    me.join().close();
    awaitNothingLeft();
  }

  private void registerAgainWith(Runnable callback) {
    AtomicBoolean again = new AtomicBoolean();
    me.complete(
        registry.register(
            "me",
            "",
            lease -> {
              if (again.getAndSet(true)) {
                callback.run();
              }
            }));
    store.delete(me.join().key());
  }

  private void awaitNothingLeft() {
    Await.until("no lease", () -> store.leases().isEmpty());
    assertEquals(Map.of(), registry.instances());
  }
}
