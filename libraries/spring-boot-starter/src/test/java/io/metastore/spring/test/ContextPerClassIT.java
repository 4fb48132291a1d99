package io.metastore.spring.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.spring.Applications;
import io.metastore.testkit.Await;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;

/** Two classes whose contexts Spring would share, if they did not each have a store. */
final class ContextPerClassIT {
  private static final Queue<ConfigurableApplicationContext> SEEN = new ConcurrentLinkedQueue<>();

  // The endpoint is malformed, so the test fails if anything uses it. The fresh store cannot have
  // the second import, although the application requires it.
  @SpringBootTest(
      classes = Applications.Small.class,
      properties = {
        "spring.config.import=metastore:,metastore:/shared/db.yaml",
        "metastore.remote.endpoints=production"
      })
  @MetastoreTest
  abstract static class Base {
    @Autowired ConfigurableApplicationContext context;

    @Test
    void beanAndImportUseTheFreshStoreOfThisClass(TestStore store) {
      SEEN.add(context);
      assertSame(store.client(), context.getBean(Metastore.class));
      assertFalse(context.getEnvironment().containsProperty("used"));
      store.client().put("/config/application/used", "yes");
      Await.until("a refresh", () -> context.getEnvironment().containsProperty("used"));
    }
  }

  @Nested
  final class InstanceForEachTest extends Base {
    @Test
    void autowiredParameterIsSprings(@Autowired Metastore bean, Metastore client) {
      assertSame(client, bean);
    }
  }

  /** JUnit creates the instance, and Spring its context, before the extension has run. */
  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  final class OneInstance extends Base {}

  @AfterAll
  static void eachContextWasClosedWithItsStore() {
    assertEquals(2, SEEN.stream().distinct().count());
    assertTrue(SEEN.stream().noneMatch(ConfigurableApplicationContext::isActive));
  }
}
