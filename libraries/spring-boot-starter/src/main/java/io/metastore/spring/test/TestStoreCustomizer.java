package io.metastore.spring.test;

import io.metastore.api.Metastore;
import io.metastore.junit.ClassStore;
import io.metastore.spring.store.EarlyStore;
import io.metastore.spring.store.TestEnvironment;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Replacement of the application's store by that of a test class. It is part of the key in Spring's
 * cache of contexts, so no other class gets this context.
 */
record TestStoreCustomizer(ClassStore owner) implements ContextCustomizer {
  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    Metastore store = owner.store().client();
    new EarlyStore(store).register(context);
    TestEnvironment.markOwnStore(context.getEnvironment());
    context.addBeanFactoryPostProcessor(beans -> replace(beans, store));
  }

  /** Registers the store as a singleton, which the context does not close. */
  private static void replace(ConfigurableListableBeanFactory beans, Metastore store) {
    String[] names = beans.getBeanNamesForType(Metastore.class, true, false);
    if (names.length == 0) {
      beans.registerSingleton("metastore", store);
    } else if (names.length == 1 && !beans.containsSingleton(names[0])) {
      ((BeanDefinitionRegistry) beans).removeBeanDefinition(names[0]);
      beans.registerSingleton(names[0], store);
    } else if (names.length > 1) {
      throw new IllegalStateException(
          "@MetastoreTest replaces one bean, but there are " + String.join(", ", names));
    }
  }
}
