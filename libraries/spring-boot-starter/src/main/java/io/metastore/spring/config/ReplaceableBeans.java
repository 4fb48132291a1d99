package io.metastore.spring.config;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionValueResolver;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;

/**
 * The present instance of each {@code @ConfigurationProperties} bean that a change can replace. The
 * application reaches it through a {@link BeanProxy} or the {@link ProviderScope}. Thread-safe.
 */
final class ReplaceableBeans
    implements SmartInstantiationAwareBeanPostProcessor, MergedBeanDefinitionPostProcessor {
  private final ConfigurableApplicationContext context;
  private final DefaultListableBeanFactory factory;

  /** The new instances of a change, which only the thread that makes them sees. */
  private final ScopedValue<Map<String, BeanInstance>> unpublished = ScopedValue.newInstance();

  /** The bean of which this thread makes a further instance. */
  private final ScopedValue<String> making = ScopedValue.newInstance();

  /** The raw objects of the beans that Spring is creating. */
  private final Map<String, Object> unfinished = new ConcurrentHashMap<>();

  private final Set<String> unique = ConcurrentHashMap.newKeySet();

  // Replaced as a whole under this object's monitor. A bean comes after its dependencies.
  private volatile Map<String, BeanInstance> instances = Map.of();

  ReplaceableBeans(ConfigurableApplicationContext context) {
    this.context = context;
    this.factory = (DefaultListableBeanFactory) context.getBeanFactory();
  }

  /** Returns true if a second instance of a bean may take resources, or begin work. */
  boolean mustBeUnique(String name, Class<?> type) {
    Set<String> listed =
        Binder.get(context.getEnvironment())
            .bind("spring.cloud.refresh.never-refreshable", Bindable.setOf(String.class))
            .orElseGet(Set::of);
    return unique.contains(name)
        || ClassUtils.hasMethod(type, "close")
        || Lifecycle.class.isAssignableFrom(type)
        || FactoryBean.class.isAssignableFrom(type)
        || listed.contains(name)
        || listed.contains(ClassUtils.getUserClass(type).getName());
  }

  void keepUnique(String name) {
    unique.add(name);
  }

  /** Of Spring's own libraries, only Spring Cloud expects its properties to change. */
  static boolean isReadOnce(Class<?> type) {
    return type.getName().matches("(java|org\\.springframework(?!\\.cloud\\.))\\..*")
        || Map.class.isAssignableFrom(type)
        || Collection.class.isAssignableFrom(type);
  }

  /** Has no work, but Spring runs such a processor after those that add aspects or schedule. */
  @Override
  public void postProcessMergedBeanDefinition(
      RootBeanDefinition bean, Class<?> type, String name) {}

  @Override
  @SuppressWarnings("ReferenceEquality") // a new instance may equal the present one
  public boolean postProcessAfterInstantiation(Object raw, String name) {
    Class<?> type = ClassUtils.getUserClass(raw);
    if (isMaking(name)) {
      BeanInstance present = instances.get(name);
      if (raw == (present == null ? factory.getSingleton(name) : present.raw())) {
        throw new BeanCreationNotAllowedException(name, "Boot would bind the bean in use");
      }
      unfinished.put(name, raw);
    } else if (factory.isSingletonCurrentlyInCreation(name)
        && !isReadOnce(type)
        && ConfigurationPropertiesBean.get(context, raw, name) != null
        && !mustBeUnique(name, type)
        && BeanProxy.obstacle(type) == null) {
      unfinished.put(name, raw);
    }
    return true;
  }

  /** In a cycle of beans, another bean gets this one before it could have a proxy. */
  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    unfinished.remove(name);
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Object raw = factory.isSingletonCurrentlyInCreation(name) ? unfinished.remove(name) : null;
    if (raw == null) {
      return bean;
    }
    try {
      Object proxy = BeanProxy.of(bean.getClass(), () -> Objects.requireNonNull(present(name)));
      add(name, bean, raw);
      return proxy;
    } catch (AopConfigException e) {
      // Such as a class with only private constructors. A change names the bean in the log.
      return bean;
    }
  }

  private boolean isMaking(String name) {
    return making.isBound() && making.get().equals(name);
  }

  /** Returns true if the object that Spring is initializing for a bean is looked after here. */
  boolean owns(String name) {
    return isMaking(name) || unfinished.containsKey(name) || ProviderScope.has(factory, name);
  }

  /** Returns the names of the beans that exist. A bean comes after its dependencies. */
  Set<String> names() {
    return instances.keySet();
  }

  @Nullable BeanInstance present(String name) {
    BeanInstance next = unpublished.isBound() ? unpublished.get().get(name) : null;
    return next != null ? next : instances.get(name);
  }

  /** Adds the first instance of a bean, unless another thread has done so. Returns the winner. */
  synchronized BeanInstance add(String name, Object bean, Object raw) {
    Map<String, BeanInstance> next = new LinkedHashMap<>(instances);
    BeanInstance first = next.computeIfAbsent(name, _ -> instance(name, bean, raw));
    instances = next;
    return first;
  }

  /** Runs an action whose thread sees the given instances instead of the present ones. */
  void preview(Map<String, BeanInstance> next, Runnable action) {
    ScopedValue.where(unpublished, next).run(action);
  }

  /** Replaces all given beans in one step, and destroys the former instances. */
  void replace(Map<String, BeanInstance> made) {
    Map<String, BeanInstance> former;
    synchronized (this) {
      former = instances;
      Map<String, BeanInstance> next = new LinkedHashMap<>(former);
      next.putAll(made);
      instances = next;
    }
    made.forEach((name, it) -> factory.registerDisposableBean(name, it.destruction()::run));
    made.keySet().forEach(name -> Objects.requireNonNull(former.get(name)).release());
  }

  /**
   * Lets the application's factory create, bind and initialize a further instance of a bean.
   * Returns null if its {@code @Bean} method returns the instance in use.
   */
  @Nullable BeanInstance make(String name) {
    var definition =
        ((RootBeanDefinition) factory.getMergedBeanDefinition(name)).cloneBeanDefinition();
    definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
    // An inner bean is the factory's only public way to create a bean that it does not register.
    var inner = new BeanDefinitionValueResolver(factory, "successor of " + name, definition);
    var holder = new BeanDefinitionHolder(definition, name);
    try {
      Object bean =
          ScopedValue.where(making, name).call(() -> inner.resolveValueIfNecessary(name, holder));
      if (bean instanceof SmartInitializingSingleton initializing) {
        initializing.afterSingletonsInstantiated();
      }
      return bean == null ? null : instance(name, bean, unfinished.getOrDefault(name, bean));
    } catch (BeanCreationException e) {
      if (e.getMostSpecificCause() instanceof BeanCreationNotAllowedException) {
        return null;
      }
      throw e;
    } finally {
      unfinished.remove(name);
    }
  }

  private BeanInstance instance(String name, Object bean, Object raw) {
    return new BeanInstance(bean, raw, new AtomicInteger(1), () -> destroy(name, bean, raw));
  }

  private void destroy(String name, Object bean, Object raw) {
    // The scheduler knows a bean by the proxy of its aspects, and would go on calling it.
    for (var processor : factory.getBeanPostProcessors()) {
      if (processor instanceof ScheduledAnnotationBeanPostProcessor scheduler) {
        scheduler.postProcessBeforeDestruction(bean, name);
      }
    }
    factory.destroyBean(name, raw);
  }
}
