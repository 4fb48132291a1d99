package io.metastore.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ConnectOptions;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.error.RefusedException;
import io.metastore.junit.TestStore;
import io.metastore.spring.store.SetupException;
import io.metastore.spring.store.StoreCustomizer;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Import;
import org.springframework.core.io.DefaultResourceLoader;

final class CustomizerIT {
  private static final String IN_MEMORY = "metastore.embedded.storage=memory";
  private static final String IMPORT = "spring.config.import=metastore:";

  static final class Adjustment implements StoreCustomizer {
    @Override
    public EmbeddedSetup embedded(EmbeddedSetup setup) {
      return setup.withKeyLimit(3);
    }

    @Override
    public RemoteSetup remote(RemoteSetup setup) {
      return setup.withCredentials(() -> new ConnectOptions.User("root", "secret"));
    }
  }

  @Import(Adjustment.class)
  static final class WithBean extends Applications.Small {}

  private static void assertAdjusted(Metastore store) {
    store.put("abc", "");
    assertThrows(RefusedException.class, () -> store.put("abcd", ""));
  }

  @Test
  void beanAdjustsAnEmbeddedStore() {
    try (var context = Applications.run(WithBean.class, IN_MEMORY)) {
      assertAdjusted(context.getBean(Metastore.class));
    }
  }

  @Test
  void beanSuppliesCredentials() {
    try (TestStore test = TestStore.open(1, "memory")) {
      var access = test.members().getFirst().store().admin().access();
      access.addUser("root", "secret");
      access.addRole("root");
      access.grantRole("root", "root");
      access.enable();
      try (var context =
          Applications.run(WithBean.class, "metastore.remote.endpoints=" + test.endpoint())) {
        Metastore store = context.getBean(Metastore.class);
        assertTrue(Await.answer("a read", () -> store.get("key")).isEmpty());
      }
    }
  }

  @Test
  void importRefusesABeanAndUsesAListedClass(@TempDir Path folder) throws IOException {
    var refusal =
        assertThrows(
            SetupException.class,
            () -> Applications.run(WithBean.class, IN_MEMORY, IMPORT).close());
    assertTrue(refusal.action().contains("spring.factories"), refusal::toString);

    Files.writeString(
        Files.createDirectory(folder.resolve("META-INF")).resolve("spring.factories"),
        StoreCustomizer.class.getName() + "=" + Adjustment.class.getName());
    try (var loader =
            new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
        var context =
            new SpringApplication(new DefaultResourceLoader(loader), Applications.Small.class)
                .run("--" + IN_MEMORY, "--" + IMPORT)) {
      assertAdjusted(context.getBean(Metastore.class));
    }
  }
}
