package io.metastore.spring.config;

import java.util.Arrays;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Spring Cloud's refresh of a {@code @ConfigurationProperties} bean: it is destroyed, bound and
 * initialized again, so that it can renew what it derives from its properties. Spring Cloud's own
 * rebinder is not called, because it may also reset the values that a factory method has set.
 */
final class CloudRebinding {
  private static final boolean INSTALLED =
      ClassUtils.isPresent(
          "org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder",
          CloudRebinding.class.getClassLoader());

  private CloudRebinding() {}

  /** Returns true if the application has Spring Cloud, and lets it refresh this bean. */
  static boolean covers(ConfigurableApplicationContext context, String name, Class<?> type) {
    if (!INSTALLED || !context.isSingleton(name)) {
      return false;
    }
    ConfigurationPropertiesRebinder rebinder =
        context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
    return rebinder != null
        && rebinder.getBeanNames().contains(name)
        && !rebinder.getNeverRefreshable().contains(name)
        && !rebinder.getNeverRefreshable().contains(type.getName());
  }

  /** Returns true if Spring calls a method of such a bean after it has set the properties. */
  static boolean hasInitializer(Class<?> type) {
    return InitializingBean.class.isAssignableFrom(type) || hasMethodWith("PostConstruct", type);
  }

  private static boolean hasDestroyer(Class<?> type) {
    return DisposableBean.class.isAssignableFrom(type) || hasMethodWith("PreDestroy", type);
  }

  private static boolean hasMethodWith(String annotation, Class<?> type) {
    return Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type))
        .flatMap(method -> Arrays.stream(method.getAnnotations()))
        .anyMatch(mark -> mark.annotationType().getSimpleName().equals(annotation));
  }

  static void refresh(ConfigurableApplicationContext context, String name, Object bean) {
    if (hasDestroyer(bean.getClass()) && !hasInitializer(bean.getClass())) {
      // Only bound, because nothing would undo the destruction.
      context
          .getBean(ConfigurationPropertiesBindingPostProcessor.BEAN_NAME, BeanPostProcessor.class)
          .postProcessBeforeInitialization(bean, name);
    } else {
      context.getAutowireCapableBeanFactory().destroyBean(bean);
      context.getAutowireCapableBeanFactory().initializeBean(bean, name);
    }
  }
}
