package io.metastore.spring.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;
import org.springframework.util.unit.DataSize;

/** Boot's binder, over the property sources before or after a change. Used by one thread. */
final class TrialBinder {
  private final MutablePropertySources sources;
  private final PlaceholdersResolver placeholders;
  private final Binder binder;

  // The property that is being bound; used by one thread.
  private ConfigurationPropertyName current = ConfigurationPropertyName.EMPTY;

  /**
   * Creates a binder.
   *
   * @param draws the values of {@code ${random.*}} for each property. The two binders of a change
   *     share them, so that a random value does not count as changed
   */
  TrialBinder(
      ConfigurableApplicationContext context, PropertySources original, Map<String, Object> draws) {
    sources = new MutablePropertySources(original);
    // Boot's first source is a view of the originals, in which placeholders would find old values.
    ConfigurationPropertySources.attach(new AbstractEnvironment(sources) {});
    original.stream()
        .filter(source -> source.getSource() instanceof Random)
        .forEach(random -> sources.replace(random.getName(), drawingOnce(random, draws)));
    placeholders = new PropertySourcesPlaceholdersResolver(sources);
    binder =
        new Binder(
            ConfigurationPropertySources.from(sources),
            placeholders,
            conversion(context),
            context.getBeanFactory()::copyRegisteredEditorsTo);
  }

  private PropertySource<?> drawingOnce(PropertySource<?> random, Map<String, Object> draws) {
    return new PropertySource<Object>(random.getName(), random.getSource()) {
      @Override
      public @Nullable Object getProperty(String key) {
        return draws.computeIfAbsent(current + " " + key, _ -> random.getProperty(key));
      }
    };
  }

  private static ConversionService conversion(ConfigurableApplicationContext context) {
    String bean = ConfigurableApplicationContext.CONVERSION_SERVICE_BEAN_NAME;
    if (context.containsBean(bean) && context.getBean(bean) instanceof ConversionService own) {
      return own;
    }
    ApplicationConversionService conversion = new ApplicationConversionService();
    ApplicationConversionService.addBeans(
        conversion, context.getBeanFactory(), ConfigurationPropertiesBinding.VALUE);
    return conversion;
  }

  Binder binder() {
    return binder;
  }

  /** Binds the target's instance, or a new object if the target has none. */
  void bind(ConfigurationPropertyName prefix, Bindable<?> target, BindHandler checks) {
    BindHandler handler =
        new AbstractBindHandler(checks) {
          @Override
          public <T> Bindable<T> onStart(
              ConfigurationPropertyName name, Bindable<T> part, BindContext context) {
            current = name;
            // Boot does not convert a single value to such a class.
            boolean isGroup =
                AnnotatedElementUtils.hasAnnotation(
                    part.getType().toClass(), ConfigurationProperties.class);
            return super.onStart(
                name,
                isGroup
                    ? part.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY)
                    : part,
                context);
          }
        };
    if (target.getValue() == null) {
      binder.bindOrCreate(prefix, target, handler);
    } else {
      binder.bind(prefix, target, handler);
    }
  }

  /**
   * Returns a handler with which a bean in use gets only the single values that have changed. It
   * skips lists and maps, which the binder would fill under their readers, and new nested objects.
   */
  BindHandler changedValues(TrialBinder former, BindHandler parent) {
    return new AbstractBindHandler(parent) {
      @Override
      @SuppressWarnings("NullAway") // null skips a property
      public <T> Bindable<T> onStart(
          ConfigurationPropertyName name, Bindable<T> part, BindContext context) {
        if (input(name).equals(former.input(name))) {
          return null;
        }
        Class<?> type = part.getType().toClass();
        Object existing = part.getValue() == null ? null : part.getValue().get();
        boolean inPlace =
            BeanUtils.isSimpleValueType(type)
                || type == Duration.class
                || type == DataSize.class
                || (existing != null
                    && ObjectFields.areWritable(existing)
                    && BindConstructorProvider.DEFAULT.getBindConstructor(part, true) == null
                    && !(existing instanceof Map || existing instanceof Collection));
        return inPlace ? super.onStart(name, part, context) : null;
      }
    };
  }

  /** Returns all that the binder can see below a prefix, in a form that can be compared. */
  List<Object> input(ConfigurationPropertyName prefix) {
    List<Object> input = new ArrayList<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.from(sources)) {
      if (source instanceof IterableConfigurationPropertySource names) {
        List<?> found =
            names.stream()
                .filter(name -> prefix.equals(name) || prefix.isAncestorOf(name))
                .map(name -> List.of(spelling(name), resolved(source, name)))
                .toList();
        if (!found.isEmpty()) {
          input.add(found);
        }
      }
    }
    return input;
  }

  /** The keys of maps keep their spelling. */
  private static List<String> spelling(ConfigurationPropertyName name) {
    return IntStream.range(0, name.getNumberOfElements())
        .mapToObj(index -> name.getElement(index, Form.ORIGINAL))
        .toList();
  }

  private Object resolved(ConfigurationPropertySource source, ConfigurationPropertyName name) {
    current = name;
    try {
      ConfigurationProperty property = source.getConfigurationProperty(name);
      return property == null ? "" : placeholders.resolvePlaceholders(property.getValue());
    } catch (RuntimeException e) {
      // A cycle of placeholders, or a bad cipher. The binder reports it if a bean uses the value.
      return e.getClass();
    }
  }
}
