package io.metastore.spring.config;

import java.util.Arrays;
import java.util.Objects;
import java.util.Timer;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.BeanInitializationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.InitDestroyAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The methods that Spring calls after it has bound a bean, such as {@code @PostConstruct}. */
final class Initializers {
  private static final boolean CLOUD_INSTALLED =
      ClassUtils.isPresent(
          "org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder",
          Initializers.class.getClassLoader());

  /** What a change does about the initializers of a bean. */
  enum Plan {
    /** The bean has none. */
    NONE,
    /** They only derive and check values, so they run on the trial instances. */
    TRIAL,
    /** The bean itself is destroyed and initialized again, as Spring Cloud's users expect. */
    RESTART,
    /** They may start or register something, so they must not run a second time. */
    SKIP
  }

  private Initializers() {}

  static Plan plan(ConfigurableApplicationContext context, String name, Class<?> type) {
    if (context.getBeanFactory().getMergedBeanDefinition(name).getInitMethodName() != null) {
      // Such a method usually starts an object of another library.
      return Plan.SKIP;
    }
    if (!InitializingBean.class.isAssignableFrom(type) && !hasMethodWith("PostConstruct", type)) {
      return Plan.NONE;
    }
    ConfigurationPropertiesRebinder cloud =
        CLOUD_INSTALLED
            ? context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique()
            : null;
    if (cloud != null
        && (cloud.getNeverRefreshable().contains(name)
            || cloud.getNeverRefreshable().contains(type.getName()))) {
      return Plan.SKIP;
    }
    if (onlyHoldsValues(context.getBeanFactory(), name, ClassUtils.getUserClass(type))) {
      return Plan.TRIAL;
    }
    return cloud != null ? Plan.RESTART : Plan.SKIP;
  }

  /** Returns true if a bean has nothing to release, and gets no other beans. */
  private static boolean onlyHoldsValues(
      ConfigurableListableBeanFactory beans, String name, Class<?> type) {
    String factory = beans.getMergedBeanDefinition(name).getFactoryBeanName();
    return !DisposableBean.class.isAssignableFrom(type)
        && !Lifecycle.class.isAssignableFrom(type)
        && !Aware.class.isAssignableFrom(type)
        && !hasMethodWith("PreDestroy", type)
        && ObjectFields.of(type).stream().noneMatch(field -> isResource(field.getType()))
        && Arrays.stream(beans.getDependenciesForBean(name))
            .allMatch(dependency -> Objects.equals(dependency, factory));
  }

  private static boolean isResource(Class<?> type) {
    return Stream.of(AutoCloseable.class, Executor.class, Thread.class, Timer.class)
        .anyMatch(resource -> resource.isAssignableFrom(type));
  }

  private static boolean hasMethodWith(String annotation, Class<?> type) {
    return Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type))
        .flatMap(method -> Arrays.stream(method.getAnnotations()))
        .anyMatch(mark -> mark.annotationType().getSimpleName().equals(annotation));
  }

  /** Runs only the initializers. Spring's {@code initializeBean} would bind the bean as well. */
  static void run(ConfigurableApplicationContext context, String name, Object bean) {
    for (var processor : ((AbstractBeanFactory) context.getBeanFactory()).getBeanPostProcessors()) {
      if (processor instanceof InitDestroyAnnotationBeanPostProcessor) {
        processor.postProcessBeforeInitialization(bean, name);
      }
    }
    if (bean instanceof InitializingBean initializing) {
      try {
        initializing.afterPropertiesSet();
      } catch (Exception e) {
        throw new BeanInitializationException("The bean " + name + " cannot be initialized", e);
      }
    }
  }
}
