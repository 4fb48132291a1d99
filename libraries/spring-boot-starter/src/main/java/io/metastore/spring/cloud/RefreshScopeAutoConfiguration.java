package io.metastore.spring.cloud;

import io.metastore.spring.config.ImportedConfiguration;
import io.metastore.spring.config.MetastoreConfigChangedEvent;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Spring Cloud's events, and the renewal of the {@code @RefreshScope} beans, after each change of
 * the imported configuration.
 */
@AutoConfiguration(before = ConfigurationPropertiesRebinderAutoConfiguration.class)
@ConditionalOnClass(RefreshScope.class)
@ConditionalOnBean(ImportedConfiguration.class)
public final class RefreshScopeAutoConfiguration {
  private final ObjectProvider<RefreshScope> scopes;
  private final ApplicationContext context;

  RefreshScopeAutoConfiguration(ObjectProvider<RefreshScope> scopes, ApplicationContext context) {
    this.context = context;
    this.scopes = scopes;
  }

  /** The beans that Spring Cloud's own refresh binds in place, without those that we replace. */
  @Bean
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  static ConfigurationPropertiesBeans configurationPropertiesBeans(
      ObjectProvider<ImportedConfiguration> imported) {
    ImportedConfiguration imports = imported.getIfAvailable();
    return new ConfigurationPropertiesBeans() {
      @Override
      public Object postProcessBeforeInitialization(Object bean, String name) {
        return imports != null && imports.owns(name)
            ? bean
            : super.postProcessBeforeInitialization(bean, name);
      }
    };
  }

  /**
   * Runs before the application's listeners, so that these see the new beans. The source of the
   * event is not the context, because Spring Cloud would then destroy and bind all properties
   * beans, also open pools. The import has already refreshed those that the change affects.
   */
  @EventListener
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void refresh(MetastoreConfigChangedEvent change) {
    try {
      context.publishEvent(new EnvironmentChangeEvent(change, change.names()));
    } finally {
      scopes.forEach(RefreshScope::refreshAll);
    }
  }

  /**
   * Spring Cloud's own refresh decrypts the application's files alone, and ranks the result above
   * the store. This runs before Spring Cloud binds the other beans again.
   */
  @EventListener
  @Order(Ordered.HIGHEST_PRECEDENCE)
  void follow(EnvironmentChangeEvent event) {
    if (context.equals(event.getSource()) || event.getKeys().equals(event.getSource())) {
      context.getBean(ImportedConfiguration.class).followSpringCloud();
    }
  }
}
