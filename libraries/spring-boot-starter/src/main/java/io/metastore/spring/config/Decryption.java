package io.metastore.spring.config;

import io.metastore.spring.store.SetupException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.bootstrap.encrypt.TextEncryptorUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.security.crypto.encrypt.TextEncryptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Calls of the libraries that decrypt properties. They look at the environment once, so they do not
 * see the sources that come later.
 */
final class Decryption {
  /** Name of the source in which Spring Cloud ranks decrypted values above all others. */
  static final String SOURCE_NAME = "decrypted";

  private static final String CIPHER = "{cipher}";
  private static final String JASYPT_BEAN = "encryptablePropertySourceConverter";

  private static final boolean CLOUD_INSTALLED =
      isPresent("org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor")
          && isPresent("org.springframework.security.crypto.encrypt.TextEncryptor");

  private Decryption() {}

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, Decryption.class.getClassLoader());
  }

  /** Wraps a source as Jasypt does. At the start, Jasypt comes later and wraps it itself. */
  static PropertySource<?> byJasypt(
      ConfigurableApplicationContext context, PropertySource<?> source) {
    if (!context.getBeanFactory().containsSingleton(JASYPT_BEAN)) {
      return source;
    }
    Object converter = context.getBeanFactory().getBean(JASYPT_BEAN);
    Method wrap =
        ClassUtils.getMethod(converter.getClass(), "makeEncryptable", PropertySource.class);
    return (PropertySource<?>)
        Objects.requireNonNull(ReflectionUtils.invokeMethod(wrap, converter, source));
  }

  /** Returns true if Spring Cloud has decrypted anything before, or has something to decrypt. */
  static boolean needsSpringCloud(MutablePropertySources current, List<PropertyLayer> layers) {
    String own = ConfigImport.SCHEME + SOURCE_NAME;
    return CLOUD_INSTALLED
        && (current.stream().anyMatch(it -> isReplaced(it) || it.getName().startsWith(own))
            || layers.stream()
                .flatMap(layer -> layer.values().values().stream())
                .anyMatch(value -> value.toString().startsWith(CIPHER)));
  }

  /** Returns true for Spring Cloud's own result, which would hide newer values in the store. */
  static boolean isReplaced(PropertySource<?> source) {
    return CLOUD_INSTALLED && source.getName().equals(SOURCE_NAME);
  }

  /**
   * Returns the plain values of the encrypted properties that no other source overrides.
   *
   * @param sources a copy, which this method changes
   * @throws SetupException if a value cannot be decrypted
   */
  static Map<String, Object> bySpringCloud(
      ConfigurableApplicationContext context, MutablePropertySources sources) {
    ConfigurableEnvironment environment = new AbstractEnvironment(sources) {};
    ConfigurationPropertySources.attach(environment);
    try {
      return CloudDecryptor.plainValues(context, environment);
    } catch (IllegalStateException e) {
      // Spring Cloud's message names the property, and has no value.
      throw new SetupException(e.getMessage() + ".", "Check the value and encrypt.key.");
    }
  }

  /** Loaded only if the application has Spring Cloud. */
  private static final class CloudDecryptor extends DecryptEnvironmentPostProcessor {
    static Map<String, Object> plainValues(
        ConfigurableApplicationContext context, ConfigurableEnvironment environment) {
      MutablePropertySources sources = environment.getPropertySources();
      if (TextEncryptorUtils.isLegacyBootstrap(environment)) {
        TextEncryptor encryptor =
            context.getBeanFactory().getBeanProvider(TextEncryptor.class).getIfAvailable();
        return encryptor == null ? Map.of() : new CloudDecryptor().decrypt(encryptor, sources);
      }
      new CloudDecryptor().postProcessEnvironment(environment, null);
      return sources.get(SOURCE_NAME) instanceof MapPropertySource plain
          ? plain.getSource()
          : Map.of();
    }
  }
}
