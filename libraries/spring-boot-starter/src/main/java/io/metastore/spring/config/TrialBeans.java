package io.metastore.spring.config;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Maker of further instances of the application's beans. An instance is in the state in which
 * Boot's binder gets it at the start: its constructor or its {@code @Bean} method has run, and it
 * has its dependencies. The application does not know these instances.
 */
@SuppressWarnings("serial") // never serialized
final class TrialBeans extends DefaultListableBeanFactory {
  private final ConfigurableListableBeanFactory application;

  TrialBeans(ConfigurableListableBeanFactory application) {
    super(application);
    this.application = application;
    copyConfigurationFrom(application);
    addEmbeddedValueResolver(application::resolveEmbeddedValue);
  }

  /** Returns a new instance, unless the bean's {@code @Bean} method returns an existing one. */
  Object instantiate(String name) {
    RootBeanDefinition definition =
        ((RootBeanDefinition) application.getMergedBeanDefinition(name)).cloneBeanDefinition();
    Object instance = createBeanInstance(name, definition, null).getWrappedInstance();
    application.autowireBean(instance);
    return instance;
  }
}
