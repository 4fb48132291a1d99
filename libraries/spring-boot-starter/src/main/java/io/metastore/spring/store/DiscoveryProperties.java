package io.metastore.spring.store;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Properties of service discovery with Spring Cloud. {@link InstanceProperties} has the further
 * properties of this group.
 *
 * @param enabled Whether Spring Cloud uses the store to register and to find services.
 * @param register Whether this application registers itself.
 * @param serviceName Name by which others call this application. By default
 *     spring.application.name.
 * @param instanceId Name of this instance, unique in its service. By default host:port.
 * @param prefix Prefix of the keys of all services.
 * @param stopDelay Time that an orderly stop waits after the instance has left, so that callers
 *     learn of it before the web server stops.
 * @param heartbeat Renewal of the registration.
 */
@ConfigurationProperties(DiscoveryProperties.PREFIX)
public record DiscoveryProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("true") boolean register,
    @Nullable String serviceName,
    @Nullable String instanceId,
    @DefaultValue("/services/") String prefix,
    @DefaultValue("500ms") Duration stopDelay,
    @DefaultValue Heartbeat heartbeat) {
  static final String PREFIX = "metastore.discovery";

  /**
   * Renewal of a registration.
   *
   * @param ttl Time after which a dead or disconnected instance is removed.
   */
  public record Heartbeat(@DefaultValue("10s") Duration ttl) {}

  /**
   * Reads the properties.
   *
   * @throws SetupException if a property is unknown or malformed
   */
  public static DiscoveryProperties of(ConfigurableEnvironment environment) {
    DiscoveryProperties read = StrictBinding.bind(environment, DiscoveryProperties.class);
    PropertyValue.atLeast(PREFIX + ".heartbeat.ttl", read.heartbeat.ttl, Duration.ofSeconds(1));
    PropertyValue.atLeast(PREFIX + ".stop-delay", read.stopDelay, Duration.ZERO);
    return read;
  }
}
