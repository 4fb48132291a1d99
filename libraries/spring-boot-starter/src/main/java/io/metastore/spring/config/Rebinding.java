package io.metastore.spring.config;

import io.metastore.spring.logging.LoggerLevels;
import io.metastore.spring.store.SetupException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.IgnoreErrorsBindHandler;
import org.springframework.boot.context.properties.bind.handler.IgnoreTopLevelConverterNotFoundBindHandler;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.PropertySources;
import org.springframework.util.ClassUtils;
import org.springframework.validation.FieldError;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;

/**
 * Change of the {@code @ConfigurationProperties} beans and the log levels, in two steps. The first
 * step binds and validates new instances, so that a bad value changes nothing. The second step
 * copies the affected properties into the beans; a removed property so returns to its default.
 */
final class Rebinding {
  private static final Logger LOG = LoggerFactory.getLogger(Rebinding.class);

  /** Name of Boot's bean for Jakarta Validation. */
  private static final String JAKARTA_VALIDATOR = "defaultValidator";

  private final ConfigurableApplicationContext context;
  private final Binder binder;
  private final AffectedNames affected;
  private final List<Runnable> changes = new ArrayList<>();
  private final List<Runnable> initializations = new ArrayList<>();

  private Rebinding(ConfigurableApplicationContext context, Binder binder, AffectedNames affected) {
    this.context = context;
    this.binder = binder;
    this.affected = affected;
  }

  /**
   * Takes the first step, while the environment still has the former values.
   *
   * @param sources the property sources after the change
   * @throws SetupException if a new value is invalid; the message has no values
   */
  static Rebinding prepare(
      ConfigurableApplicationContext context, PropertySources sources, Collection<String> changed) {
    ApplicationConversionService conversion = new ApplicationConversionService();
    ApplicationConversionService.addBeans(
        conversion, context.getBeanFactory(), ConfigurationPropertiesBinding.VALUE);
    Binder binder =
        new Binder(
            ConfigurationPropertySources.from(sources),
            new PropertySourcesPlaceholdersResolver(sources),
            conversion,
            context.getBeanFactory()::copyRegisteredEditorsTo);
    Rebinding rebinding = new Rebinding(context, binder, AffectedNames.of(changed, sources));
    try {
      LoggerLevels former = LoggerLevels.of(Binder.get(context.getEnvironment()));
      LoggerLevels levels = LoggerLevels.of(binder);
      rebinding.changes.add(() -> levels.replace(former, context));
      ConfigurationPropertiesBean.getAll(context).values().forEach(rebinding::prepare);
    } catch (BindException e) {
      throw new SetupException(reason(e, sources), "Correct it in the store.");
    }
    return rebinding;
  }

  /** Takes the second step. */
  void apply() {
    changes.forEach(Runnable::run);
    initializations.forEach(Runnable::run);
  }

  private void prepare(ConfigurationPropertiesBean bean) {
    ConfigurationPropertyName prefix = ConfigurationPropertyName.of(bean.getAnnotation().prefix());
    if (!affected.touches(prefix)) {
      return;
    }
    Object proxy = Objects.requireNonNull(bean.getInstance());
    Object live = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(proxy), proxy);
    Class<?> type = ClassUtils.getUserClass(live);
    boolean follows = false;
    if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
      binder.bindOrCreate(prefix, bean.asBindTarget(), handler(bean, null));
    } else if (!(live instanceof AutoCloseable)) {
      // Not for a pool or a client, whose new instance may take resources.
      if (PropertyCopy.hasPlainConstructor(type)) {
        Object fresh = BeanUtils.instantiateClass(type);
        binder.bind(prefix, Bindable.ofInstance(fresh), handler(bean, fresh));
        if (!isReadOnce(type)) {
          changes.add(() -> PropertyCopy.copy(fresh, live, prefix, affected));
          follows = true;
        }
      }
      // Only where a copy is not enough, because Boot's binder empties the lists that are in use.
      boolean needsMore = !follows || CloudRebinding.hasInitializer(type);
      if (needsMore && !isReadOnce(type) && CloudRebinding.covers(context, bean.getName(), type)) {
        initializations.add(() -> CloudRebinding.refresh(context, bean.getName(), live));
        follows = true;
      }
    }
    if (!follows) {
      changes.add(
          () ->
              LOG.info("{} keeps its values of '{}' until the next start", type.getName(), prefix));
    }
  }

  /** Of Spring's own libraries, only Spring Cloud expects its properties to change. */
  private static boolean isReadOnce(Class<?> type) {
    return type.getName().startsWith("org.springframework.")
        && !type.getName().startsWith("org.springframework.cloud.");
  }

  /** Returns the checks that Boot makes at the start. */
  private BindHandler handler(ConfigurationPropertiesBean bean, @Nullable Object fresh) {
    ConfigurationProperties annotation = bean.getAnnotation();
    BindHandler handler = new IgnoreTopLevelConverterNotFoundBindHandler();
    if (annotation.ignoreInvalidFields()) {
      handler = new IgnoreErrorsBindHandler(handler);
    }
    if (!annotation.ignoreUnknownFields()) {
      handler = new NoUnboundElementsBindHandler(handler, new UnboundElementsSourceFilter());
    }
    List<Validator> validators = new ArrayList<>();
    addBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, validators);
    if (bean.asBindTarget().getAnnotation(Validated.class) != null) {
      addBean(JAKARTA_VALIDATOR, validators);
    }
    if (fresh instanceof Validator own) {
      validators.add(own);
    }
    return new ValidationBindHandler(handler, validators.toArray(Validator[]::new));
  }

  private void addBean(String name, List<Validator> validators) {
    if (context.containsBean(name) && context.getBean(name) instanceof Validator validator) {
      validators.add(validator);
    }
  }

  private static String reason(BindException failure, PropertySources sources) {
    List<String> reasons = new ArrayList<>();
    switch (NestedExceptionUtils.getMostSpecificCause(failure)) {
      case BindValidationException invalid ->
          invalid
              .getValidationErrors()
              .forEach(
                  error ->
                      reasons.add(
                          error.getObjectName()
                              + (error instanceof FieldError field ? "." + field.getField() : "")
                              + " is invalid: "
                              + Objects.toString(error.getDefaultMessage(), error.getCode())));
      case UnboundConfigurationPropertiesException unbound ->
          unbound.getUnboundProperties().forEach(it -> reasons.add(it.getName() + " is unknown"));
      default ->
          reasons.add(
              failure.getName()
                  + origin(failure.getName(), sources)
                  + " is not a valid "
                  + failure.getTarget().getType());
    }
    return String.join("; ", reasons) + ".";
  }

  /** Finds the origin of a property, which the validating handler removes from the failure. */
  private static String origin(ConfigurationPropertyName name, PropertySources sources) {
    for (ConfigurationPropertySource source : ConfigurationPropertySources.from(sources)) {
      ConfigurationProperty property = source.getConfigurationProperty(name);
      if (property != null) {
        return " (" + property.getOrigin() + ")";
      }
    }
    return "";
  }
}
