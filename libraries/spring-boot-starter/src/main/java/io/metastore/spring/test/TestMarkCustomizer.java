package io.metastore.spring.test;

import io.metastore.spring.store.TestEnvironment;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Marks a context as that of a test. All instances are equal, so Spring still caches contexts. */
record TestMarkCustomizer() implements ContextCustomizer {
  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    TestEnvironment.mark(context.getEnvironment());
  }
}
