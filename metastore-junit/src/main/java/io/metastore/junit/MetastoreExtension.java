package io.metastore.junit;

import io.metastore.api.Metastore;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Extension behind {@link MetastoreTest}. It opens a store before the first test of a class and
 * closes it after the last one. Closing runs in the background, while the next class begins; JUnit
 * waits for it in the end.
 */
final class MetastoreExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(MetastoreExtension.class);

  /** Stores that are closing. JUnit closes this object after all tests, which waits for them. */
  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource.
  private static final class ClosingStores
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    private final Queue<FutureTask<Boolean>> stores = new ConcurrentLinkedQueue<>();

    void close(TestStore store) {
      FutureTask<Boolean> task = new FutureTask<>(store::close, true);
      stores.add(task);
      Thread unused = Thread.ofVirtual().name("metastore-junit/close").start(task);
    }

    /** Waits for all stores. Throws if one did not close, which JUnit reports. */
    @Override
    public void close() {
      CloseActions.runInOrder(
          stores.stream().<Runnable>map(store -> () -> await(store)).toArray(Runnable[]::new));
    }

    private static void await(FutureTask<Boolean> store) {
      try {
        boolean unused = store.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a store did not close: " + e.getCause(), e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Creates the extension; JUnit calls this. */
  MetastoreExtension() {}

  @Override
  public void beforeAll(ExtensionContext context) {
    MetastoreTest wanted = context.getRequiredTestClass().getAnnotation(MetastoreTest.class);
    if (wanted != null) {
      TestStore store =
          wanted.tls()
              ? TestStore.openWithTls(wanted.members(), wanted.storage())
              : TestStore.open(wanted.members(), wanted.storage());
      context.getStore(NAMESPACE).put(TestStore.class, store);
    }
  }

  @Override
  @SuppressWarnings("deprecation") // JUnit 5 has no computeIfAbsent.
  public void afterAll(ExtensionContext context) {
    TestStore store = context.getStore(NAMESPACE).remove(TestStore.class, TestStore.class);
    if (store != null) {
      context
          .getRoot()
          .getStore(NAMESPACE)
          .getOrComputeIfAbsent(
              ClosingStores.class, key -> new ClosingStores(), ClosingStores.class)
          .close(store);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == TestStore.class || type == Metastore.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    TestStore store = context.getStore(NAMESPACE).get(TestStore.class, TestStore.class);
    if (store == null) {
      throw new IllegalStateException("the class is not annotated with @MetastoreTest");
    }
    return parameter.getParameter().getType() == TestStore.class ? store : store.client();
  }
}
