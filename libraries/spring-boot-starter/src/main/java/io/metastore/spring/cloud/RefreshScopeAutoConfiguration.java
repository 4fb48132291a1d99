package io.metastore.spring.cloud;

import io.metastore.spring.config.ImportedConfiguration;
import io.metastore.spring.config.MetastoreConfigChangedEvent;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Renewal of the {@code @RefreshScope} beans after each change of the imported configuration. */
@AutoConfiguration
@ConditionalOnClass(RefreshScope.class)
@ConditionalOnBean(ImportedConfiguration.class)
public final class RefreshScopeAutoConfiguration {
  private final ObjectProvider<RefreshScope> scopes;

  RefreshScopeAutoConfiguration(ObjectProvider<RefreshScope> scopes) {
    this.scopes = scopes;
  }

  /**
   * Runs before the application's listeners, so that these see the new beans. It publishes no
   * {@code EnvironmentChangeEvent}: Spring Cloud would then bind all properties again, in place.
   */
  @EventListener(MetastoreConfigChangedEvent.class)
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void refresh() {
    scopes.forEach(RefreshScope::refreshAll);
  }
}
