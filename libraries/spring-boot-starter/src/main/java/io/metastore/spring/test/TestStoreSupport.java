package io.metastore.spring.test;

import io.metastore.junit.ClassStore;
import java.util.List;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.util.ClassUtils;

/**
 * Entry of Spring's test framework to {@code @MetastoreTest}. A context gets the store of its test
 * class, and leaves the cache before that store closes. Other contexts are marked as tests.
 */
final class TestStoreSupport implements ContextCustomizerFactory, TestExecutionListener {
  private static final boolean INSTALLED =
      ClassUtils.isPresent(
          "io.metastore.junit.ClassStore", TestStoreSupport.class.getClassLoader());

  @Override
  public ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    ClassStore owner = INSTALLED ? ClassStore.of(testClass).orElse(null) : null;
    return owner == null ? new TestMarkCustomizer() : new TestStoreCustomizer(owner);
  }

  @Override
  public void beforeTestClass(TestContext test) {
    ClassStore owner = INSTALLED ? ClassStore.of(test.getTestClass()).orElse(null) : null;
    if (owner != null) {
      owner.beforeClose(() -> test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
    }
  }
}
