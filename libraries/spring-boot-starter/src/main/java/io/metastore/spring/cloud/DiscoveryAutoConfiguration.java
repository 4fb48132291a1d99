package io.metastore.spring.cloud;

import io.metastore.api.Metastore;
import io.metastore.spring.store.DiscoveryProperties;
import io.metastore.spring.store.InstanceProperties;
import io.metastore.spring.store.LibrariesFirst;
import io.metastore.spring.store.StarterEnabled;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Beans for registration and discovery, if the application has Spring Cloud. An application with
 * another registry gets none, because Spring Cloud does not start with two.
 */
@AutoConfiguration(
    afterName = {
      "io.metastore.spring.MetastoreAutoConfiguration",
      "com.alibaba.cloud.nacos.registry.NacosServiceRegistryAutoConfiguration",
      "org.springframework.cloud.consul.serviceregistry.ConsulServiceRegistryAutoConfiguration",
      "org.springframework.cloud.netflix.eureka.EurekaClientAutoConfiguration",
      "org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistryAutoConfiguration"
    },
    beforeName =
        "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration")
@ConditionalOnClass(ServiceRegistry.class)
@ConditionalOnDiscoveryEnabled
@Conditional({StarterEnabled.class, DiscoveryAutoConfiguration.Enabled.class, LibrariesFirst.class})
@ConditionalOnSingleCandidate(Metastore.class)
@ConditionalOnMissingBean({
  ServiceRegistry.class,
  Registration.class,
  AutoServiceRegistration.class
})
public final class DiscoveryAutoConfiguration {
  /** Names of our discovery clients, and of those that Spring Cloud gives every application. */
  private static final Set<String> CHEAP_CLIENTS =
      Set.of(
          "metastoreDiscoveryClient",
          "metastoreReactiveDiscoveryClient",
          "simpleDiscoveryClient",
          "simpleReactiveDiscoveryClient",
          "compositeDiscoveryClient",
          "reactiveCompositeDiscoveryClient");

  private final ConfigurableEnvironment environment;
  private final DiscoveryProperties properties;

  DiscoveryAutoConfiguration(ConfigurableEnvironment environment) {
    this.environment = environment;
    this.properties = DiscoveryProperties.of(environment);
  }

  /**
   * Shortens the default time of the load balancer's cache. With its own 35 s, an instance would
   * get calls long after it has left. Lookups are cheap, because they do not call the store. The
   * cache stays as it is for another discovery client, whose lookups may each call a server.
   */
  @Bean
  static BeanFactoryPostProcessor metastoreLoadBalancerDefaults(
      ConfigurableEnvironment environment) {
    Map<String, Object> defaults = Map.of("spring.cloud.loadbalancer.cache.ttl", "100ms");
    return beans -> {
      if (Stream.of(DiscoveryClient.class, ReactiveDiscoveryClient.class)
          .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
          .allMatch(CHEAP_CLIENTS::contains)) {
        environment
            .getPropertySources()
            .addLast(new MapPropertySource("defaults of MetaStore's discovery", defaults));
      }
    };
  }

  @Bean
  static ManualRegistration metastoreManualRegistration(ConfigurableEnvironment environment) {
    return new ManualRegistration(environment);
  }

  @Bean
  ServiceCatalog metastoreServiceCatalog(Metastore store, ApplicationContext context) {
    return new ServiceCatalog(services(store), context);
  }

  @Bean
  StoredServices metastoreServiceRegistry(Metastore store) {
    return new StoredServices(services(store), properties.heartbeat().ttl());
  }

  @Bean
  OwnInstance metastoreRegistration() {
    return new OwnInstance(properties, InstanceProperties.of(environment), environment);
  }

  @Bean
  @ConditionalOnProperty(
      name = "spring.cloud.service-registry.auto-registration.enabled",
      matchIfMissing = true)
  SelfRegistration metastoreAutoServiceRegistration(
      StoredServices registry,
      OwnInstance instance,
      ManualRegistration manual,
      ApplicationContext context) {
    return new SelfRegistration(registry, instance, manual, properties, context);
  }

  private Metastore services(Metastore store) {
    String prefix = properties.prefix();
    return store.namespace(prefix.endsWith("/") ? prefix : prefix + "/");
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBlockingDiscoveryEnabled
  static final class Blocking {
    @Bean
    BlockingDiscovery metastoreDiscoveryClient(ServiceCatalog catalog) {
      return new BlockingDiscovery(catalog);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnReactiveDiscoveryEnabled
  static final class Reactive {
    @Bean
    ReactiveDiscovery metastoreReactiveDiscoveryClient(ServiceCatalog catalog) {
      return new ReactiveDiscovery(catalog);
    }
  }

  /**
   * Actuator's endpoint, if this configuration has waited and Spring Cloud has seen no registry.
   */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
  @ConditionalOnBean(ServiceRegistryAutoConfiguration.class)
  static final class Actuator {
    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnAvailableEndpoint
    ServiceRegistryEndpoint serviceRegistryEndpoint(StoredServices registry, OwnInstance instance) {
      ServiceRegistryEndpoint endpoint = new ServiceRegistryEndpoint(registry);
      endpoint.setRegistration(instance);
      return endpoint;
    }
  }

  /** Condition {@code metastore.discovery.enabled}, which refuses a malformed value. */
  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return DiscoveryProperties.of((ConfigurableEnvironment) context.getEnvironment()).enabled();
    }
  }
}
