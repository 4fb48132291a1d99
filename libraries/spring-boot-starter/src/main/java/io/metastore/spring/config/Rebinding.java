package io.metastore.spring.config;

import io.metastore.spring.logging.LoggerLevels;
import io.metastore.spring.store.SetupException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeansException;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.PropertySources;
import org.springframework.util.ClassUtils;

/**
 * Change of the {@code @ConfigurationProperties} beans and the log levels, in two steps. In the
 * first step, Boot's binder fills and validates new instances, so a bad value changes nothing. The
 * second step is a {@link FieldUpdate} of each bean. Used by one thread.
 */
final class Rebinding {
  private static final Logger LOG = LoggerFactory.getLogger(Rebinding.class);

  private final ConfigurableApplicationContext context;
  private final TrialBeans trials;
  private final TrialBinder former;
  private final TrialBinder next;

  /** The end of the first step, which runs only if all beans are valid. */
  private final List<Runnable> comparisons = new ArrayList<>();

  /** Restores what setters have written outside their instance, such as static fields. */
  private final List<Runnable> undo = new ArrayList<>();

  private final List<Runnable> changes = new ArrayList<>();
  private final List<Runnable> restarts = new ArrayList<>();

  private Rebinding(ConfigurableApplicationContext context, PropertySources sources) {
    Map<String, Object> draws = new HashMap<>();
    this.context = context;
    this.trials = new TrialBeans(context.getBeanFactory());
    this.former = new TrialBinder(context, context.getEnvironment().getPropertySources(), draws);
    this.next = new TrialBinder(context, sources, draws);
  }

  /**
   * Takes the first step, while the environment still has the former values.
   *
   * @param sources the property sources after the change
   * @throws SetupException if a new value is invalid; the message has no values
   */
  static Rebinding prepare(ConfigurableApplicationContext context, PropertySources sources) {
    Rebinding rebinding = new Rebinding(context, sources);
    try {
      LoggerLevels before = LoggerLevels.of(rebinding.former.binder());
      LoggerLevels levels = LoggerLevels.of(rebinding.next.binder());
      rebinding.changes.add(() -> levels.replace(before, context));
      ConfigurationPropertiesBean.getAll(context).values().forEach(rebinding::prepare);
      rebinding.comparisons.forEach(Runnable::run);
    } catch (RuntimeException e) {
      rebinding.undo.forEach(Runnable::run);
      throw e instanceof BindException invalid
          ? new SetupException(BindFailures.reason(invalid, sources), "Correct it in the store.")
          : e;
    }
    return rebinding;
  }

  /** Takes the second step. */
  void apply() {
    changes.forEach(Runnable::run);
    restarts.forEach(Runnable::run);
  }

  private void prepare(ConfigurationPropertiesBean bean) {
    ConfigurationPropertyName prefix = prefix(bean);
    // A scoped proxy is a factory bean, and its target is a bean of its own.
    if (context.getBeanFactory().isFactoryBean(bean.getName())
        || former.input(prefix).equals(next.input(prefix))) {
      return;
    }
    Object proxy = Objects.requireNonNull(bean.getInstance());
    Object live = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(proxy), proxy);
    boolean singleton = context.isSingleton(bean.getName());
    if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
      bindNext(bean, bean.asBindTarget());
    } else {
      Object after = instantiate(bean, live);
      boolean follows = singleton && ObjectFields.areWritable(live) && !isReadOnce(live.getClass());
      Object before = after != null && follows ? instantiate(bean, live) : null;
      if (before != null && after != null) {
        prepareUpdate(bean, live, before, after);
        return;
      }
      if (after != null) {
        bindNext(bean, target(bean, after));
      }
    }
    if (singleton) {
      String type = ClassUtils.getUserClass(live).getName();
      changes.add(() -> LOG.warn("{} keeps its values of '{}' until the next start", type, prefix));
    }
  }

  private void prepareUpdate(
      ConfigurationPropertiesBean bean, Object live, Object before, Object after) {
    String name = bean.getName();
    FieldUpdate update = new FieldUpdate(before, after);
    bindAgain(former, bean, before);
    undo.add(() -> bindAgain(former, bean, before));
    bindNext(bean, target(bean, after));
    Initializers.Plan plan = Initializers.plan(context, name, live.getClass());
    comparisons.add(
        () -> {
          if (plan == Initializers.Plan.TRIAL) {
            initializeFormer(name, before, live);
            undo.add(() -> initializeFormer(name, before, live));
            initialize(name, after, live);
          }
          // Before the writes, which complete what the setters leave out.
          if (update.needsSetters(live)) {
            changes.add(() -> callSetters(bean, live));
          }
          if (!update.writes(live, false).isEmpty()) {
            // An initializer that runs again gets unconverted values, as at the start.
            update
                .writes(live, plan == Initializers.Plan.RESTART)
                .forEach(it -> changes.add(it::run));
            Runnable setters =
                () -> List.of(former, next).forEach(binder -> bindAgain(binder, bean, before));
            changes.add(() -> update.clearCachedValues(live, setters));
            restarts.add(() -> finish(plan, name, live));
          }
        });
  }

  private void finish(Initializers.Plan plan, String name, Object live) {
    if (plan == Initializers.Plan.RESTART) {
      context.getBeanFactory().destroyBean(live);
      Initializers.run(context, name, live);
    } else if (plan == Initializers.Plan.SKIP) {
      LOG.warn(
          "The bean {} has new values, but is not initialized again until the next start", name);
    }
  }

  private void callSetters(ConfigurationPropertiesBean bean, Object live) {
    try {
      next.bind(
          prefix(bean), target(bean, live), next.changedValues(former, BindChecks.plain(context)));
    } catch (BindException e) {
      // Without the message, which may contain a value.
      LOG.warn(
          "The bean {} has refused the new value of {} while in use", bean.getName(), e.getName());
    }
  }

  private void initializeFormer(String name, Object instance, Object live) {
    try {
      initialize(name, instance, live);
    } catch (SetupException e) {
      // A former value may name a file that is gone. That must not prevent its replacement.
      LOG.debug("The former values of the bean {} are no longer valid", name);
    }
  }

  private void initialize(String name, Object instance, Object live) {
    try {
      Initializers.run(context, name, instance);
    } catch (BeansException e) {
      // Without the message, which may contain a value.
      throw new SetupException(
          "The initialization of the bean %s fails with %s."
              .formatted(name, NestedExceptionUtils.getMostSpecificCause(e).getClass().getName()),
          "Correct its properties in the store.");
    } finally {
      ObjectFields.restoreStatics(instance, live);
    }
  }

  /** Returns a new instance of a bean; null if there can be none. */
  @SuppressWarnings("ReferenceEquality") // a new instance may equal the bean
  private @Nullable Object instantiate(ConfigurationPropertiesBean bean, Object live) {
    if (live instanceof AutoCloseable) {
      // A second pool or client may take resources.
      return null;
    }
    try {
      Object instance = trials.instantiate(bean.getName());
      if (instance == live || instance.getClass() != live.getClass()) {
        return null;
      }
      ObjectFields.restoreStatics(instance, live);
      return instance;
    } catch (BeansException e) {
      LOG.warn("The bean {} cannot be created again to try new values", bean.getName(), e);
      return null;
    }
  }

  private void bindNext(ConfigurationPropertiesBean bean, Bindable<?> target) {
    next.bind(prefix(bean), target, BindChecks.strict(context, bean, target));
  }

  private void bindAgain(TrialBinder binder, ConfigurationPropertiesBean bean, Object instance) {
    binder.bind(prefix(bean), target(bean, instance), BindChecks.lenient(context));
  }

  private static Bindable<?> target(ConfigurationPropertiesBean bean, Object instance) {
    Bindable<?> declared = bean.asBindTarget();
    // The declared type has the type arguments, but it may be the class of a proxy.
    ResolvableType type =
        declared.getType().toClass().isInstance(instance)
            ? declared.getType()
            : ResolvableType.forClass(instance.getClass());
    return Bindable.of(type)
        .withExistingValue(instance)
        .withAnnotations(declared.getAnnotations())
        .withBindMethod(BindMethod.JAVA_BEAN);
  }

  private static ConfigurationPropertyName prefix(ConfigurationPropertiesBean bean) {
    return ConfigurationPropertyName.of(bean.getAnnotation().prefix());
  }

  /** Of Spring's own libraries, only Spring Cloud expects its properties to change. */
  private static boolean isReadOnce(Class<?> type) {
    return type.getName().startsWith("org.springframework.")
        && !type.getName().startsWith("org.springframework.cloud.");
  }
}
