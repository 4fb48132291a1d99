package io.metastore.spring.store;

import java.util.Objects;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Condition that extends the {@code ConditionalOnMissingBean} of a configuration class to libraries
 * whose auto-configurations come later. Put it before that annotation.
 */
public final class LibrariesFirst implements ConfigurationCondition {
  LibrariesFirst() {}

  @Override
  public ConfigurationPhase getConfigurationPhase() {
    return ConfigurationPhase.REGISTER_BEAN;
  }

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    ConfigurableListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
    AnnotationMetadata configuration = (AnnotationMetadata) metadata;
    String name = configuration.getClassName() + ".fallback";
    if (beans.getSingleton(name) instanceof FallbackConfiguration known) {
      return !known.waits();
    }
    FallbackConfiguration fallback = new FallbackConfiguration(configuration, context);
    beans.registerSingleton(name, fallback);
    return !fallback.waits();
  }
}
