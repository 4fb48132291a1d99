package io.metastore.spring.config;

import io.metastore.api.Metastore;
import io.metastore.spring.store.AotBuild;
import io.metastore.spring.store.EarlyStore;
import io.metastore.spring.store.MetastoreProperties;
import io.metastore.spring.store.StoreOpener;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MutablePropertySources;

/**
 * Start of the imports of one application. They are read after Boot's files and the context's
 * initializers, so the log works, and profiles and tests have had their say about the store.
 */
final class ImportListener implements ApplicationListener<SpringApplicationEvent> {
  /** Property source of the contexts that Spring Cloud starts only to read the files again. */
  private static final String CLOUD_REFRESH = "refreshArgs";

  // Both are used by the thread that starts the application.
  private @Nullable Metastore opened;
  private @Nullable ImportedConfiguration configuration;

  @Override
  public void onApplicationEvent(SpringApplicationEvent event) {
    if (event instanceof ApplicationContextInitializedEvent initialized) {
      opened = null;
      configuration = null;
      load(initialized.getApplicationContext());
    } else if (event instanceof ApplicationPreparedEvent prepared && configuration != null) {
      configuration.setLogLevels(prepared.getApplicationContext());
    } else if (event instanceof ApplicationFailedEvent failed && opened != null) {
      ConfigurableApplicationContext context = failed.getApplicationContext();
      // An active context closes the store itself, after the beans that use it.
      if (context == null || !context.isActive()) {
        opened.close();
      }
    }
  }

  private void load(ConfigurableApplicationContext context) {
    MutablePropertySources sources = context.getEnvironment().getPropertySources();
    if (sources.stream().noneMatch(ImportMark.class::isInstance)
        || sources.contains(CLOUD_REFRESH)) {
      return;
    }
    if (AotBuild.isRunning() && isEmbedded(context)) {
      // A member would write a data directory on the build machine, and wait for its cluster.
      LoggerFactory.getLogger(ImportListener.class)
          .info("The build starts no embedded store, so it imports no properties from the store");
      register(context, ImportedConfiguration.empty(context));
      return;
    }
    MetastoreProperties properties = MetastoreProperties.of(context.getEnvironment());
    if (!properties.enabled() || !properties.config().enabled()) {
      return;
    }
    Metastore store = EarlyStore.of(context).orElseGet(() -> open(context, properties));
    register(context, ImportedConfiguration.load(context, store, properties.config()));
  }

  /** Looks only at the names, because a build may lack the values of placeholders. */
  private static boolean isEmbedded(ConfigurableApplicationContext context) {
    ConfigurationPropertyName embedded = ConfigurationPropertyName.of("metastore.embedded");
    for (var source : ConfigurationPropertySources.get(context.getEnvironment())) {
      if (source.containsDescendantOf(embedded) == ConfigurationPropertyState.PRESENT) {
        return true;
      }
    }
    return false;
  }

  private void register(ConfigurableApplicationContext context, ImportedConfiguration loaded) {
    configuration = loaded;
    context.getBeanFactory().registerSingleton(ImportedConfiguration.class.getName(), loaded);
  }

  private Metastore open(ConfigurableApplicationContext context, MetastoreProperties properties) {
    Metastore store = StoreOpener.open(properties, context);
    opened = store;
    new EarlyStore(store).register(context);
    // The first to be registered is the last to be destroyed.
    ((DefaultSingletonBeanRegistry) context.getBeanFactory())
        .registerDisposableBean(EarlyStore.class.getName(), store::close);
    return store;
  }
}
