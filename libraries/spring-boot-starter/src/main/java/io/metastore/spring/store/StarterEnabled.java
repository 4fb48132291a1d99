package io.metastore.spring.store;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Condition {@code metastore.enabled}. Boot's own would take a malformed value for false. */
public final class StarterEnabled implements Condition {
  StarterEnabled() {}

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    if (AotBuild.isRunning()) {
      return context.getEnvironment().getProperty("metastore.enabled", Boolean.class, true);
    }
    return MetastoreProperties.of((ConfigurableEnvironment) context.getEnvironment()).enabled();
  }
}
