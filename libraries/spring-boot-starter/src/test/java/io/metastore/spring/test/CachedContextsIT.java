package io.metastore.spring.test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.spring.Applications;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Spring's tests with the settings of the guides, and without {@code @MetastoreTest}. */
@Tag("examples")
final class CachedContextsIT {
  @SuppressWarnings("NullAway.Init") // by JUnit
  @TempDir
  static Path folder;

  @SpringBootTest(classes = Applications.Small.class)
  static class OnDisk {
    OnDisk() {}

    @DynamicPropertySource
    static void directory(DynamicPropertyRegistry properties) {
      properties.add("metastore.embedded.directory", folder::toString);
    }
  }

  @SpringBootTest(
      classes = Applications.Small.class,
      properties = "spring.config.import=metastore:")
  static class OnDiskWithImport extends OnDisk {}

  @SpringBootTest(classes = Applications.Small.class)
  @TestPropertySource(
      properties = {
        "spring.config.import=metastore:",
        "metastore.embedded.directory=data/app${instance}",
        "metastore.embedded.client-address=127.0.0.1:2379${instance}",
        "metastore.embedded.cluster.name=app${instance}",
        "metastore.embedded.cluster.members[0]=app1=https://127.0.0.1:23801",
        "metastore.embedded.cluster.members[1]=app2=https://127.0.0.1:23802",
        "metastore.tls.bundle=production"
      })
  static class InCluster {}

  @TestPropertySource(properties = "shop.title=other")
  static class AlsoWithOtherTitle extends InCluster {}

  @SpringBootTest(
      classes = Applications.Small.class,
      properties = {
        "spring.config.import=metastore:",
        "metastore.embedded.directory=data",
        "metastore.auto-cluster.token=${UNSET_TOKEN}",
        "metastore.auto-cluster.addresses=${UNSET_ADDRESSES}"
      })
  static class InAutoCluster {}

  @TestPropertySource(properties = "shop.title=other")
  static class WithOtherTitle extends InCluster {}

  @Configuration(proxyBeanMethods = false)
  static class NoBeans {}

  /** Like {@code @JsonTest}, it has the import but not the starter's auto-configuration. */
  @SpringBootTest(classes = NoBeans.class)
  static class Slice extends InCluster {}

  @TestPropertySource(properties = "metastore.test.join-cluster=true")
  static class Joining extends InCluster {}

  @AfterEach
  void closeContexts() {
    List.of(
            OnDisk.class,
            OnDiskWithImport.class,
            InCluster.class,
            InAutoCluster.class,
            WithOtherTitle.class,
            Slice.class)
        .forEach(CachedContextsIT::close);
  }

  @Test
  void contextsShareADirectoryUntilTheLastOneCloses() {
    store(OnDiskWithImport.class).put("/key", "first");
    assertEquals("first", store(OnDisk.class).get("/key").orElseThrow().valueText());
    close(OnDiskWithImport.class);
    store(OnDisk.class).put("/key", "second");
    close(OnDisk.class);
    try (var alone =
        Applications.run(Applications.Small.class, "metastore.embedded.directory=" + folder)) {
      assertEquals("second", alone.getBean(Metastore.class).get("/key").orElseThrow().valueText());
    }
  }

  @Test
  void eachCachedContextHasAStoreInPlaceOfTheCluster() {
    store(InCluster.class).put("/key", "first");
    assertTrue(store(WithOtherTitle.class).get("/key").isEmpty());
    assertSame(context(WithOtherTitle.class), context(AlsoWithOtherTitle.class));
    assertTrue(store(InAutoCluster.class).get("/key").isEmpty());
    assertEquals(0, context(Slice.class).getBeanNamesForType(Metastore.class).length);
  }

  @Test
  void aTestCanAskForTheSettingsOfTheCluster() {
    Throwable failure = assertThrows(IllegalStateException.class, () -> context(Joining.class));
    String said = NestedExceptionUtils.getMostSpecificCause(failure).toString();
    assertTrue(said.contains("has a placeholder without a value"), said);
  }

  private static Metastore store(Class<?> test) {
    return context(test).getBean(Metastore.class);
  }

  private static ApplicationContext context(Class<?> test) {
    return new TestContextManager(test).getTestContext().getApplicationContext();
  }

  private static void close(Class<?> test) {
    new TestContextManager(test)
        .getTestContext()
        .markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
  }
}
