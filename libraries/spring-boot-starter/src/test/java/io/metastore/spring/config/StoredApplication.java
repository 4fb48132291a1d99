package io.metastore.spring.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.Metastore;
import io.metastore.spring.store.EarlyStore;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;

/** Application that imports one document from a store of its own. */
record StoredApplication(Metastore store, ConfigurableApplicationContext context)
    implements AutoCloseable {
  private static final String DOCUMENT = "/config/application.yaml";

  @EnableConfigurationProperties
  static class Binding {}

  static StoredApplication start(String document, Class<?>... sources) {
    return start(document, builder -> builder.sources(sources));
  }

  static StoredApplication start(String document, UnaryOperator<SpringApplicationBuilder> setup) {
    Metastore store = Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)).open();
    try {
      store.put(DOCUMENT, document);
      var builder =
          new SpringApplicationBuilder(Binding.class).initializers(new EarlyStore(store)::register);
      return new StoredApplication(
          store, setup.apply(builder).run("--spring.config.import=metastore:"));
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  void change(String document) {
    assertEquals(List.of(), outcome(document));
  }

  /** Returns the reason for the refusal. */
  String refuse(String document) {
    List<String> problems = outcome(document);
    assertEquals(1, problems.size(), document);
    return problems.getFirst();
  }

  private List<String> outcome(String document) {
    ImportedConfiguration imports = bean(ImportedConfiguration.class);
    long before = imports.applied() + imports.refused();
    store.put(DOCUMENT, document);
    Await.until("an outcome", () -> imports.applied() + imports.refused() > before);
    return imports.problems();
  }

  @Override
  public void close() {
    context.close();
    store.close();
  }
}
