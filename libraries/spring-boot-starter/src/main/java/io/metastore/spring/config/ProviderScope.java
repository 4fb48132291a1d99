package io.metastore.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.ApplicationListener;

/**
 * Scope of the properties beans that cannot have a proxy, such as records. Spring asks it at each
 * lookup, so an {@code ObjectProvider} supplies the present instance.
 */
record ProviderScope(ReplaceableBeans beans, DefaultListableBeanFactory factory)
    implements Scope, BeanFactoryPostProcessor {
  private static final String NAME = "metastore";

  static boolean has(ConfigurableListableBeanFactory factory, String name) {
    return factory.containsBeanDefinition(name)
        && NAME.equals(factory.getBeanDefinition(name).getScope());
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory same) {
    factory.registerScope(NAME, this);
    for (String name : factory.getBeanDefinitionNames()) {
      boolean properties =
          factory.getBeanDefinition(name).isSingleton()
              && !factory.containsSingleton(name)
              && factory.findAnnotationOnBean(name, ConfigurationProperties.class, false) != null
              && !factory.isFactoryBean(name);
      Class<?> type = properties ? factory.getType(name, false) : null;
      if (type != null
          && !ReplaceableBeans.isReadOnce(type)
          && !beans.mustBeUnique(name, type)
          // Spring would drop the name from its listeners when it destroys the former instance.
          && !ApplicationListener.class.isAssignableFrom(type)
          && BeanProxy.obstacle(type) != null) {
        factory.getBeanDefinition(name).setScope(NAME);
      }
    }
  }

  @Override
  public Object get(String name, ObjectFactory<?> first) {
    BeanInstance present = beans.present(name);
    if (present != null) {
      return present.bean();
    }
    Object bean = first.getObject();
    return beans.add(name, bean, bean).bean();
  }

  /** Without a proxy nobody knows when such a bean is out of use, so it stays until the end. */
  @Override
  public void registerDestructionCallback(String name, Runnable callback) {
    beans.keepUnique(name);
    factory.registerDisposableBean(name, callback::run);
  }

  @Override
  public @Nullable Object remove(String name) {
    return null;
  }

  @Override
  public @Nullable Object resolveContextualObject(String key) {
    return null;
  }

  @Override
  public @Nullable String getConversationId() {
    return null;
  }
}
