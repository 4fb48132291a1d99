package io.metastore.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Environment of a {@link ConfigDataPass}. It has the application's profiles, its cloud platform,
 * and its properties for placeholders, but not its files and imports.
 */
final class PassEnvironment extends AbstractEnvironment {
  /** Boot ranks the source with this name below all documents. */
  private static final String LOWEST = "defaultProperties";

  /** Properties that Boot has already followed. */
  private static final Pattern HIDDEN =
      Pattern.compile(
          "spring\\.(config\\.(import|location|additional-location)|profiles\\.(active|default|include|group)).*");

  private static final class View extends PropertySource<List<PropertySource<?>>> {
    View(String name, List<PropertySource<?>> sources) {
      super(name, sources);
    }

    @Override
    public @Nullable Object getProperty(String property) {
      return HIDDEN.matcher(property).matches()
          ? null
          : getSource().stream()
              .map(each -> each.getProperty(property))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
    }
  }

  private PassEnvironment() {}

  /** Returns an environment in which Boot reads only the locations of the given properties. */
  static ConfigurableEnvironment of(
      ConfigurableEnvironment application, Map<String, Object> locations) {
    List<PropertySource<?>> local =
        application.getPropertySources().stream()
            .filter(it -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(it))
            .filter(it -> !ImportedSources.isImported(it))
            .toList();
    List<PropertySource<?>> above =
        local.stream().takeWhile(it -> !it.getName().startsWith(ImportMark.PREFIX)).toList();

    Map<String, Object> settings = new HashMap<>(locations);
    CloudPlatform platform = CloudPlatform.getActive(application);
    if (platform != null) {
      settings.put("spring.main.cloud-platform", platform.name());
    }
    // An argument overrides this property in a stored document, as it does in a file.
    if (new Binder(ConfigurationPropertySources.from(above))
        .bind(ACTIVE_PROFILES_PROPERTY_NAME, String[].class)
        .isBound()) {
      settings.put(
          ACTIVE_PROFILES_PROPERTY_NAME, String.join(",", application.getActiveProfiles()));
    }

    PassEnvironment own = new PassEnvironment();
    own.setActiveProfiles(application.getActiveProfiles());
    own.setDefaultProfiles(application.getDefaultProfiles());
    own.getPropertySources().addLast(new MapPropertySource("settings", settings));
    own.getPropertySources().addLast(new View("overrides", above));
    own.getPropertySources().addLast(new View(LOWEST, local));
    return own;
  }
}
