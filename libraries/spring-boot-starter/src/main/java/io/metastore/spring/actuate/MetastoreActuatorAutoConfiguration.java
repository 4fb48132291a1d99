package io.metastore.spring.actuate;

import io.metastore.api.Metastore;
import io.metastore.spring.config.ImportedConfiguration;
import io.metastore.spring.lock.MetastoreLockRegistry;
import io.metastore.spring.store.StarterEnabled;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Beans for Actuator and Micrometer, as far as the application has these. */
@AutoConfiguration(afterName = "io.metastore.spring.MetastoreAutoConfiguration")
@Conditional(StarterEnabled.class)
@ConditionalOnSingleCandidate(Metastore.class)
@Import({Boot3Health.class, Boot4Health.class})
public final class MetastoreActuatorAutoConfiguration {
  MetastoreActuatorAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class Meters {
    @Bean
    CallTimers metastoreCallTimers() {
      return new CallTimers();
    }

    @Bean
    StoreGauges metastoreGauges(Metastore store) {
      return new StoreGauges(store);
    }

    @Bean
    MeterBinder metastoreMemberMeters(Metastore store) {
      return new MemberMeters(store);
    }

    @Bean
    MeterBinder metastoreConfigMeters(ObjectProvider<ImportedConfiguration> configuration) {
      String name = "metastore.config.changes";
      return registry ->
          configuration.ifUnique(
              imports -> {
                FunctionCounter.builder(name, imports, it -> (double) it.applied())
                    .tag("outcome", "applied")
                    .register(registry);
                FunctionCounter.builder(name, imports, it -> (double) it.refused())
                    .tag("outcome", "refused")
                    .register(registry);
              });
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      value = MeterBinder.class,
      name = "org.springframework.integration.support.locks.LockRegistry")
  static final class LockMeters {
    @Bean
    MeterBinder metastoreLockMeters(ObjectProvider<MetastoreLockRegistry> locks) {
      return registry ->
          locks.ifUnique(
              present -> {
                Gauge.builder("metastore.locks.held", present::held).register(registry);
                FunctionCounter.builder("metastore.locks.lost", present, it -> (double) it.lost())
                    .register(registry);
              });
    }
  }
}
