package io.metastore.spring.store;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.boot.origin.Origin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.unit.DataSize;

/**
 * Binding of {@code metastore.*} that refuses unknown properties. Boot can do that too, but prints
 * the value, which for a misspelt {@code password} is the password.
 *
 * <p>Values lose the white space around them, and an empty value counts as not set.
 */
final class StrictBinding implements BindHandler, PlaceholdersResolver {
  private static final ConfigurationPropertyName ROOT =
      ConfigurationPropertyName.of(MetastoreProperties.PREFIX);
  private static final ConfigurationPropertyName PASSWORD = ROOT.append("remote.password");

  /** Type of each property. */
  private static final Map<ConfigurationPropertyName, Class<?>> KNOWN =
      properties(
          MetastoreProperties.class,
          AutoClusterProperties.class,
          AutoInstanceProperties.class,
          AutoVoterProperties.class,
          DiscoveryProperties.class,
          InstanceProperties.class,
          OperationProperties.class,
          ShedLockProperties.class,
          TestRunProperties.class);

  private final PlaceholdersResolver placeholders;
  // The property that is being bound; used by one thread.
  private ConfigurationPropertyName current = ROOT;

  private StrictBinding(ConfigurableEnvironment environment) {
    this.placeholders = new PropertySourcesPlaceholdersResolver(environment);
  }

  /** Reads one of the records with the annotation {@link ConfigurationProperties}. */
  static <T> T bind(ConfigurableEnvironment environment, Class<T> type) {
    Iterable<ConfigurationPropertySource> sources =
        ConfigurationPropertySources.from(environment.getPropertySources());
    sources.forEach(StrictBinding::refuseUnknown);
    if (type != TestRunProperties.class && TestEnvironment.replacesCluster(environment)) {
      sources = TestEnvironment.inMemory(sources);
    } else if (AutoClusterBinding.isTurnedOff(environment)) {
      sources = AutoClusterBinding.alone(sources);
    }
    StrictBinding binding = new StrictBinding(environment);
    try {
      return new Binder(sources, binding).bindOrCreate(prefix(type), Bindable.of(type), binding);
    } catch (BindException e) {
      throw e.getCause() instanceof SetupException own ? own : malformed(e);
    }
  }

  @Override
  public <T> Bindable<T> onStart(
      ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
    current = name;
    // A group has no value: an empty one in YAML, or a variable such as METASTORE_CONFIG.
    return target.getType().toClass().isRecord()
        ? target.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY)
        : target;
  }

  @Override
  public @Nullable Object resolvePlaceholders(@Nullable Object value) {
    Object resolved = placeholders.resolvePlaceholders(value);
    if (current.equals(PASSWORD)) {
      if (resolved != null && !(resolved instanceof CharSequence)) {
        throw new SetupException(
            PASSWORD + " was read as a number or a boolean, which may change it.",
            "Put the password in quotes.");
      }
      return resolved;
    }
    if (resolved instanceof String text && text.contains("${")) {
      throw new SetupException(
          current + " has a placeholder without a value: " + shown(text) + ".",
          "Set the property or the environment variable that it names.");
    }
    return resolved instanceof String text ? text.strip() : resolved;
  }

  @Override
  public @Nullable Object onSuccess(
      ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
    if (result instanceof List<?> list) {
      List<?> filled = list.stream().filter(item -> item != null && !item.equals("")).toList();
      return filled.isEmpty() ? null : filled;
    }
    return result.equals("") ? null : result;
  }

  private static void refuseUnknown(ConfigurationPropertySource source) {
    // Servers and container platforms have variables and system properties with the same prefix.
    if (source instanceof IterableConfigurationPropertySource names
        && new UnboundElementsSourceFilter().apply(source)) {
      for (ConfigurationPropertyName name : names) {
        if ((ROOT.isAncestorOf(name) || ROOT.equals(name)) && !isKnown(name)) {
          ConfigurationProperty property = source.getConfigurationProperty(name);
          if (property != null && !(property.getValue().equals("") && !below(name).isEmpty())) {
            throw new SetupException(
                name + place(property) + " is not a property of MetaStore.", alternatives(name));
          }
        }
      }
    }
  }

  private static boolean isKnown(ConfigurationPropertyName name) {
    return KNOWN.containsKey(name)
        || (name.isNumericIndex(name.getNumberOfElements() - 1)
            && KNOWN.get(name.getParent()) == List.class)
        || KNOWN.entrySet().stream()
            .anyMatch(known -> known.getValue() == Map.class && known.getKey().isAncestorOf(name));
  }

  private static String alternatives(ConfigurationPropertyName unknown) {
    if (KNOWN.get(unknown.getParent()) == List.class) {
      return "Write " + unknown.getParent() + " as a list, or as values with commas between them.";
    }
    List<ConfigurationPropertyName> similar =
        KNOWN.keySet().stream().filter(known -> last(known).equals(last(unknown))).toList();
    for (var group = unknown; similar.isEmpty(); group = group.getParent()) {
      similar = below(group);
    }
    return "Remove it, or use one of these: "
        + String.join(", ", similar.stream().map(Object::toString).toList())
        + ".";
  }

  private static String last(ConfigurationPropertyName name) {
    return name.getLastElement(ConfigurationPropertyName.Form.UNIFORM);
  }

  private static List<ConfigurationPropertyName> below(ConfigurationPropertyName group) {
    return KNOWN.keySet().stream().filter(group::isAncestorOf).toList();
  }

  static SetupException malformed(BindException failure) {
    ConfigurationProperty property = failure.getProperty();
    String value =
        property == null || failure.getName().equals(PASSWORD)
            ? ""
            : place(property) + " is '" + shown(property.getValue().toString()) + "', which";
    return new SetupException(
        failure.getName() + value + " cannot be read.",
        "Set it to " + form(failure.getTarget().getType().toClass()) + ".");
  }

  private static String form(Class<?> type) {
    return Map.<Class<?>, String>of(
            Duration.class, "a whole number with a unit, such as 500ms, 10s or 1h",
            DataSize.class, "a whole number with a unit, such as 64MB or 2GB",
            boolean.class, "true or false",
            Boolean.class, "true or false",
            Long.class, "a whole number",
            Integer.class, "a whole number",
            Map.class, "names with their values, each as a property below it")
        .getOrDefault(type, "text");
  }

  private static String place(ConfigurationProperty property) {
    Origin origin = property.getOrigin();
    return origin == null ? "" : " (" + origin + ")";
  }

  /** Returns a value for a message, without what may be the user and password of a URL. */
  static String shown(String value) {
    return value.contains("@") ? "***" + value.substring(value.lastIndexOf('@')) : value;
  }

  private static ConfigurationPropertyName prefix(Class<?> type) {
    return ConfigurationPropertyName.of(
        Objects.requireNonNull(type.getAnnotation(ConfigurationProperties.class)).value());
  }

  private static Map<ConfigurationPropertyName, Class<?>> properties(Class<?>... types) {
    Map<ConfigurationPropertyName, Class<?>> found = new LinkedHashMap<>();
    for (Class<?> type : types) {
      found.putAll(properties(prefix(type), type));
    }
    return found;
  }

  private static Map<ConfigurationPropertyName, Class<?>> properties(
      ConfigurationPropertyName group, Class<?> type) {
    Map<ConfigurationPropertyName, Class<?>> found = new LinkedHashMap<>();
    for (RecordComponent component : Objects.requireNonNull(type.getRecordComponents())) {
      ConfigurationPropertyName name =
          group.append(DataObjectPropertyName.toDashedForm(component.getName()));
      if (component.getType().isRecord()) {
        found.putAll(properties(name, component.getType()));
      } else {
        found.put(name, component.getType());
      }
    }
    return found;
  }
}
