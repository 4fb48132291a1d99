package io.metastore.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.spring.Applications;
import io.metastore.spring.MetastoreAutoConfiguration;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests that the starter's features displace nothing that an application already has. */
@MetastoreTest
final class SteppingBackIT {
  @ImportAutoConfiguration({
    MetastoreAutoConfiguration.class,
    DiscoveryAutoConfiguration.class,
    ServiceRegistryAutoConfiguration.class
  })
  static class Plain {}

  /** Library whose defaults come late in the order of the auto-configurations. */
  @AutoConfiguration(
      after = {MetastoreAutoConfiguration.class, ServiceRegistryAutoConfiguration.class})
  static class Library {
    @Bean
    @ConditionalOnMissingBean
    LockProvider databaseLocks() {
      return lock -> Optional.empty();
    }

    @Bean
    @ConditionalOnMissingBean
    AutoServiceRegistration elsewhere() {
      return new AutoServiceRegistration() {};
    }
  }

  @ImportAutoConfiguration(Library.class)
  static class WithLibrary extends Plain {}

  /** Application that writes its own key before its web server starts. */
  static class RegistersEarly extends Plain {
    @Bean
    InitializingBean registration(Metastore store) {
      return () ->
          store.put(Put.of("/services/early/mine", "").withLease(store.lease(Duration.ofHours(1))));
    }
  }

  private static ConfigurableApplicationContext run(
      Class<?> source, TestStore test, String name, String... more) {
    return Applications.run(
        source,
        Applications.with(
            more,
            "metastore.remote.endpoints=" + test.endpoint(),
            "spring.application.name=" + name,
            "spring.cloud.client.hostname=host",
            "local.server.port=1"));
  }

  @Test
  void aLibraryKeepsItsLockProviderAndItsRegistration(TestStore test) {
    try (var context = run(WithLibrary.class, test, "library")) {
      assertEquals(Set.of("databaseLocks"), context.getBeansOfType(LockProvider.class).keySet());
      assertEquals(
          Set.of("elsewhere"), context.getBeansOfType(AutoServiceRegistration.class).keySet());
    }
  }

  @Test
  void anApplicationThatRegistersItselfIsListedOnce(TestStore test) {
    try (var context = run(Plain.class, test, "late")) {
      Metastore store = context.getBean(Metastore.class);
      store.registry("/services/another").register("mine", "");
      assertTrue(context.getBean(SelfRegistration.class).isRunning());
      store.registry("/services/late").withTtl(Duration.ofHours(1)).register("mine", "");
      assertEquals(Set.of("mine"), store.registry("/services/late").instances().keySet());
    }
    try (var context = run(RegistersEarly.class, test, "early")) {
      assertFalse(context.getBean(SelfRegistration.class).isRunning());
      assertEquals(Set.of("mine"), test.client().registry("/services/early").instances().keySet());
    }
  }

  @Test
  void anApplicationThatAsksForDiscoveryKeepsIt(TestStore test) {
    try (var context =
        run(
            Plain.class,
            test,
            "asks",
            "metastore.discovery.heartbeat.ttl=1h",
            "management.endpoints.web.exposure.include=serviceregistry")) {
      var registry = context.getBean(Metastore.class).registry("/services/asks");
      registry.withTtl(Duration.ofHours(1)).register("mine", "");
      assertEquals(Set.of("host:1", "mine"), registry.instances().keySet());
      assertEquals("UP", context.getBean(ServiceRegistryEndpoint.class).getStatus().getBody());
      assertEquals(
          Set.of("metastoreLockProvider"), context.getBeansOfType(LockProvider.class).keySet());
    }
  }
}
