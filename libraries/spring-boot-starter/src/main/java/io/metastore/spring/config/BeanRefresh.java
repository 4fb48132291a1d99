package io.metastore.spring.config;

import io.metastore.spring.store.SetupException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Replacement of the {@code @ConfigurationProperties} beans whose properties have changed: all of
 * them, or none. Used by one thread at a time.
 */
final class BeanRefresh implements SmartInitializingSingleton {
  private static final Logger LOG = LoggerFactory.getLogger(BeanRefresh.class);

  private final ConfigurableApplicationContext context;
  private final DefaultListableBeanFactory factory;
  private final ReplaceableBeans beans;

  // The properties of each bean after the last change; guarded by the caller.
  private Map<String, List<?>> inputs = Map.of();

  /** Registers the processors that make beans replaceable. Call it before there are beans. */
  BeanRefresh(ConfigurableApplicationContext context) {
    this.context = context;
    this.factory = (DefaultListableBeanFactory) context.getBeanFactory();
    this.beans = new ReplaceableBeans(context);
    factory.registerSingleton(ReplaceableBeans.class.getName(), beans);
    factory.registerSingleton(ProviderScope.class.getName(), new ProviderScope(beans, factory));
    factory.registerBeanDefinition(
        BeanRefresh.class.getName(), new RootBeanDefinition(BeanRefresh.class, () -> this));
  }

  boolean owns(String name) {
    return beans.owns(name);
  }

  /** Notes the properties of the beans. Creates those that Spring has left out for their scope. */
  @Override
  public void afterSingletonsInstantiated() {
    inputs = inputs(BinderInput.of(context.getEnvironment().getPropertySources()));
    inputs.keySet().stream()
        .filter(it -> ProviderScope.has(factory, it) && !factory.getBeanDefinition(it).isLazyInit())
        .map(factory::getBean)
        .filter(SmartInitializingSingleton.class::isInstance)
        .toList()
        .forEach(bean -> ((SmartInitializingSingleton) bean).afterSingletonsInstantiated());
  }

  private Map<String, List<?>> inputs(BinderInput input) {
    Map<String, List<?>> found = new LinkedHashMap<>();
    for (String name : factory.getBeanDefinitionNames()) {
      if (factory.getBeanDefinition(name).isAbstract()
          || factory.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
        continue;
      }
      Set<ConfigurationProperties> annotations =
          new LinkedHashSet<>(
              factory.findAllAnnotationsOnBean(name, ConfigurationProperties.class, false));
      // The proxy of an interface hides the annotation of the class.
      Optional.ofNullable(beans.present(name))
          .map(present -> ConfigurationPropertiesBean.get(context, present.raw(), name))
          .ifPresent(bean -> annotations.add(bean.getAnnotation()));
      if (!annotations.isEmpty()) {
        found.put(name, annotations.stream().map(it -> input.below(it.prefix())).toList());
      }
    }
    return found;
  }

  /**
   * Makes the new beans, and returns the step that puts them in place.
   *
   * @param preview runs an action whose thread sees the new properties in the environment
   * @param others false if Spring Cloud looks after the beans that cannot be replaced
   * @throws SetupException if a new value is invalid; the message has no values
   */
  Runnable prepare(BinderInput input, Executor preview, boolean others) {
    Map<String, List<?>> next = inputs(input);
    Set<String> changed = new LinkedHashSet<>(next.keySet());
    changed.removeIf(name -> Objects.equals(inputs.get(name), next.get(name)));
    changed.removeIf(name -> !others && !beans.names().contains(name));
    changed.forEach(this::createIfLazy);
    Map<String, BeanInstance> made = new LinkedHashMap<>();
    List<String> tried = new ArrayList<>();
    try {
      preview.execute(() -> beans.preview(made, () -> make(changed, made, tried)));
    } catch (RuntimeException e) {
      made.values().forEach(BeanInstance::release);
      tried.stream().filter(this::hasStaticState).forEach(name -> quietly(() -> discard(name)));
      String subject = tried.isEmpty() ? "The configuration" : "The bean " + tried.getLast();
      throw BindFailures.refusal(subject, e, input);
    }
    return () -> {
      made.keySet().forEach(name -> warnOfHolders(name, made));
      beans.replace(made);
      inputs = next;
      for (String name : changed) {
        if (stays(name, made)) {
          String type = type(name).getName();
          LOG.warn("The bean {} of {} keeps its former values until the next start", name, type);
        }
      }
    };
  }

  private boolean stays(String name, Map<String, BeanInstance> made) {
    return !made.containsKey(name)
        && (factory.containsSingleton(name) || beans.names().contains(name));
  }

  /** Otherwise another thread might create the bean with the former values during the change. */
  private void createIfLazy(String name) {
    if ((factory.getBeanDefinition(name).isSingleton() || ProviderScope.has(factory, name))
        && !mustBeUnique(name)) {
      quietly(() -> factory.getBean(name));
    }
  }

  private void make(Set<String> changed, Map<String, BeanInstance> made, List<String> tried) {
    for (String name : beans.names()) {
      boolean outdated =
          changed.contains(name)
              || Stream.of(factory.getDependenciesForBean(name)).anyMatch(made::containsKey);
      if (outdated && !mustBeUnique(name)) {
        tried.add(name);
        BeanInstance next = beans.make(name);
        if (next != null && fits(name, next)) {
          made.put(name, next);
        } else if (next != null) {
          next.release();
        }
      }
    }
    // These beans stay, but a value that they refuse would stop the next start or their next use.
    for (String name : changed) {
      if (!tried.contains(name)
          && !mustBeUnique(name)
          && (!factory.containsSingleton(name) || ReplaceableBeans.isReadOnce(type(name)))) {
        tried.add(name);
        try {
          discard(name);
        } catch (BeansException e) {
          // Other failures say nothing of the values: the bean may need a request of the web.
          if (e.contains(BindException.class)) {
            throw e;
          }
        }
      }
    }
  }

  /** A {@code @Bean} method may choose another class, to which the proxy cannot pass its calls. */
  private boolean fits(String name, BeanInstance next) {
    Object present = Objects.requireNonNull(beans.present(name)).raw();
    return ProviderScope.has(factory, name) || present.getClass().isInstance(next.raw());
  }

  private void discard(String name) {
    Optional.ofNullable(beans.make(name)).ifPresent(BeanInstance::release);
  }

  /** A refused instance may have set static fields. A further one sets the former values again. */
  private boolean hasStaticState(String name) {
    return Stream.of(type(name).getDeclaredFields())
        .anyMatch(
            it -> (it.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == Modifier.STATIC);
  }

  private static void quietly(Runnable creation) {
    try {
      creation.run();
    } catch (BeansException e) {
      // Former values that are invalid must not prevent their replacement.
      LOG.debug("A bean cannot be created with its former values: {}", e.getClass().getName());
    }
  }

  private void warnOfHolders(String name, Map<String, BeanInstance> made) {
    Object former = Objects.requireNonNull(beans.present(name)).bean();
    if (!ProviderScope.has(factory, name)
        || (former instanceof Record
            && former.equals(Objects.requireNonNull(made.get(name)).bean()))) {
      return;
    }
    List<String> holders =
        Stream.of(factory.getDependentBeans(name)).filter(holder -> stays(holder, made)).toList();
    if (!holders.isEmpty() || !(former instanceof Record)) {
      LOG.warn(
          "The bean {} of {} has no proxy, because {}. So its holders {} keep the former values until the next start. Get it from an ObjectProvider at each use",
          name,
          type(name).getName(),
          BeanProxy.obstacle(type(name)),
          holders);
    }
  }

  private boolean mustBeUnique(String name) {
    return factory.isFactoryBean(name) || beans.mustBeUnique(name, type(name));
  }

  private Class<?> type(String name) {
    return ClassUtils.getUserClass(
        Objects.requireNonNullElse(factory.getType(name, false), Object.class));
  }
}
