package io.metastore.spring.cloud;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.junit.MetastoreTest;
import io.metastore.junit.TestStore;
import io.metastore.spring.Applications;
import io.metastore.spring.MetastoreAutoConfiguration;
import io.metastore.spring.shedlock.MetastoreLockProvider;
import io.metastore.spring.store.SetupException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.context.annotation.Profile;
import org.springframework.core.type.AnnotationMetadata;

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

  /** Library that declares the same beans, under a condition that does not hold. */
  @AutoConfiguration(after = ServiceRegistryAutoConfiguration.class)
  @ConditionalOnBean(name = "database")
  static class IdleLibrary extends Library {}

  @ImportAutoConfiguration(IdleLibrary.class)
  static class WithIdleLibrary extends Plain {}

  /** Library that builds on the starter's beans. */
  @AutoConfiguration(after = ServiceRegistryAutoConfiguration.class)
  static class Jobs {
    @Bean
    @ConditionalOnBean(LockProvider.class)
    LockProvider wrappedLocks(MetastoreLockProvider locks) {
      return locks;
    }

    @Bean
    @ConditionalOnBean(Registration.class)
    String announcement() {
      return "registered";
    }
  }

  @ImportAutoConfiguration(Jobs.class)
  static class WithJobs extends Plain {}

  @ImportAutoConfiguration(Jobs.class)
  static class WithJobsAndIdleLibrary extends WithIdleLibrary {}

  /** Application whose own provider is switched off. It is read before the starter. */
  @ConditionalOnClass(LockProvider.class)
  static class WithJobsAndIdleProvider extends WithJobs {
    @Bean
    @Profile("database")
    LockProvider ownLocks() {
      return configuration -> Optional.empty();
    }
  }

  static class Selector implements ImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata importer) {
      return new String[] {Library.class.getName()};
    }
  }

  @AutoConfiguration(after = ServiceRegistryAutoConfiguration.class)
  @Import(Selector.class)
  static class HiddenLibrary {}

  @ImportAutoConfiguration(HiddenLibrary.class)
  static class WithHiddenLibrary extends Plain {}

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
  void laterConditionsSeeTheStartersBeans(TestStore test) {
    try (var context = run(WithJobs.class, test, "jobs")) {
      assertEquals(
          List.of(true, true),
          List.of(context.containsBean("wrappedLocks"), context.containsBean("announcement")));
    }
  }

  @Test
  void aClassOfTheApplicationIsNoLaterLibrary(TestStore test) {
    try (var context = run(WithJobsAndIdleProvider.class, test, "own")) {
      assertTrue(context.containsBean("wrappedLocks"));
    }
  }

  @Test
  void theStarterStandsInForALibraryThatAddsNothing(TestStore test) {
    String endpoint = "management.endpoints.web.exposure.include=serviceregistry";
    try (var context = run(WithIdleLibrary.class, test, "idle", endpoint)) {
      assertTrue(context.containsBean("metastoreLockProvider"));
      assertTrue(context.containsBean("metastoreDiscoveryClient"));
      assertEquals("UP", context.getBean(ServiceRegistryEndpoint.class).getStatus().getBody());
    }
  }

  @Test
  void aConditionThatWasMisledStopsTheStart(TestStore test) {
    Map.of(WithJobsAndIdleLibrary.class, "Jobs#wrappedLocks", WithHiddenLibrary.class, "$Library")
        .forEach(
            (source, culprit) -> {
              String said =
                  assertThrows(SetupException.class, () -> run(source, test, "misled").close())
                      .toString();
              assertTrue(said.contains(culprit), said);
            });
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aLibraryKeepsItsLockProviderAndItsRegistration(TestStore test, CapturedOutput log) {
    try (var context = run(WithLibrary.class, test, "library")) {
      assertTrue(log.getAll().lines().anyMatch(line -> line.matches(".*WARN.*databaseLocks.*")));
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
