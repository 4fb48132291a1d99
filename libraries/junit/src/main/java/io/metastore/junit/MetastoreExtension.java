package io.metastore.junit;

import io.metastore.api.Metastore;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.Objects;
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
  private static final String AUTOWIRED = "org.springframework.beans.factory.annotation.Autowired";

  /** Stores that are closing. JUnit closes this object after all tests, which waits for them. */
  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource.
  private static final class ClosingStores
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    private final Queue<FutureTask<Boolean>> stores = new ConcurrentLinkedQueue<>();

    void close(TestStore store) {
      FutureTask<Boolean> task = new FutureTask<>(store::close, true);
      stores.add(task);
      var _ = Thread.ofVirtual().name("metastore-junit/close").start(task);
    }

    /** Waits for all stores. Throws if one did not close, which JUnit reports. */
    @Override
    public void close() {
      CloseActions.runInOrder(
          stores.stream().<Runnable>map(store -> () -> await(store)).toArray(Runnable[]::new));
    }

    private static void await(FutureTask<Boolean> store) {
      try {
        var _ = store.get();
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
    Class<?> testClass = context.getRequiredTestClass();
    if (testClass.isAnnotationPresent(MetastoreTest.class)) {
      ClassStore owner = ClassStore.of(testClass).orElseThrow();
      context.getStore(NAMESPACE).put(ClassStore.class, owner);
      // Spring opens the store itself, after it has configured the log.
      if (!isSprings(testClass)) {
        owner.store();
      }
    }
  }

  @Override
  @SuppressWarnings("deprecation") // JUnit 5 has no computeIfAbsent.
  public void afterAll(ExtensionContext context) {
    ClassStore owner = context.getStore(NAMESPACE).remove(ClassStore.class, ClassStore.class);
    if (owner != null) {
      ClosingStores closing =
          context
              .getRoot()
              .getStore(NAMESPACE)
              .getOrComputeIfAbsent(
                  ClosingStores.class, key -> new ClosingStores(), ClosingStores.class);
      owner.finish(Objects.requireNonNull(closing)::close);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return (type == TestStore.class || type == Metastore.class)
        && !isAutowired(parameter.getAnnotatedElement())
        && !isAutowired(parameter.getDeclaringExecutable());
  }

  private static boolean isSprings(Class<?> testClass) {
    return Arrays.stream(testClass.getAnnotations())
        .anyMatch(each -> each.annotationType().getName().startsWith("org.springframework."));
  }

  /** Returns true if Spring resolves the parameter; JUnit refuses one that has two resolvers. */
  private static boolean isAutowired(AnnotatedElement element) {
    return Arrays.stream(element.getAnnotations())
        .anyMatch(each -> each.annotationType().getName().equals(AUTOWIRED));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    ClassStore owner = context.getStore(NAMESPACE).get(ClassStore.class, ClassStore.class);
    if (owner == null) {
      throw new IllegalStateException("the class is not annotated with @MetastoreTest");
    }
    TestStore store = owner.store();
    return parameter.getParameter().getType() == TestStore.class ? store : store.client();
  }
}
