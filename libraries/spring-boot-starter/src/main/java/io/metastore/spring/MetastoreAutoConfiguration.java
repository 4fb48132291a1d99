package io.metastore.spring;

import io.metastore.api.Metastore;
import io.metastore.spring.lock.MetastoreLockRegistry;
import io.metastore.spring.shedlock.MetastoreLockProvider;
import io.metastore.spring.store.EarlyStore;
import io.metastore.spring.store.LibrariesFirst;
import io.metastore.spring.store.MetastoreProperties;
import io.metastore.spring.store.ShedLockProperties;
import io.metastore.spring.store.StarterEnabled;
import io.metastore.spring.store.StoreDecorator;
import io.metastore.spring.store.StoreOpener;
import java.time.Duration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * The beans {@link Metastore}, {@code LockRegistry} and {@code LockProvider}, unless the
 * application has its own.
 */
@AutoConfiguration
@Conditional(StarterEnabled.class)
public final class MetastoreAutoConfiguration {
  /** Longest time that a stop keeps the store open for jobs whose executors have shut down. */
  private static final Duration JOBS_TIMEOUT = Duration.ofSeconds(5);

  MetastoreAutoConfiguration() {}

  // Not lazy: the other members of a cluster need this one, whether the application does or not.
  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean
  Metastore metastore(
      ConfigurableApplicationContext context, ObjectProvider<StoreDecorator> decorators) {
    StoreDecorator decorator = decorators.getIfUnique(() -> store -> store);
    Metastore opened =
        decorator.decorate(
            EarlyStore.of(context)
                .orElseGet(
                    () ->
                        StoreOpener.open(
                            MetastoreProperties.of(context.getEnvironment()), context)));
    if (MetastoreProperties.of(context.getEnvironment()).embedded() != null) {
      StoreLiveness.watch(opened, context);
    }
    return opened;
  }

  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  RunningJobs metastoreRunningJobs(ConfigurableApplicationContext context) {
    return new RunningJobs(context, JOBS_TIMEOUT);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockRegistry.class)
  static final class Locking {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    MetastoreLockRegistry metastoreLockRegistry(
        Metastore store, ConfigurableEnvironment environment) {
      MetastoreProperties properties = MetastoreProperties.of(environment);
      return new MetastoreLockRegistry(
          store, properties.locks().prefix(), StoreOpener.lockTtl(properties));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  @Conditional(LibrariesFirst.class)
  @ConditionalOnMissingBean(LockProvider.class)
  static final class ShedLock {
    @Bean
    MetastoreLockProvider metastoreLockProvider(
        Metastore store, ConfigurableEnvironment environment) {
      return new MetastoreLockProvider(store, ShedLockProperties.of(environment).prefix());
    }
  }
}
