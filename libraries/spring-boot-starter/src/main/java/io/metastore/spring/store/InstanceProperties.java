package io.metastore.spring.store;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Address and metadata with which this application registers for service discovery.
 *
 * @param hostname Host at which others reach this instance. By default the name of this machine.
 * @param ipAddress IP address at which others reach this instance. By default the first one that is
 *     not a loopback address.
 * @param preferIpAddress Whether to register the IP address instead of the host name.
 * @param port Port at which others reach this instance. By default that of the web server.
 * @param scheme Scheme with which others call this instance: http or https. If it is not set, a web
 *     server with TLS registers its port as https.
 * @param instanceZone Zone of this instance. It becomes the metadata "zone".
 * @param metadata Further facts about this instance, by name.
 */
@ConfigurationProperties(DiscoveryProperties.PREFIX)
public record InstanceProperties(
    @Nullable String hostname,
    @Nullable String ipAddress,
    @DefaultValue("false") boolean preferIpAddress,
    @Nullable Integer port,
    @DefaultValue("http") String scheme,
    @Nullable String instanceZone,
    @DefaultValue Map<String, String> metadata) {
  /**
   * Reads the properties.
   *
   * @throws SetupException if a property is unknown or malformed
   */
  public static InstanceProperties of(ConfigurableEnvironment environment) {
    InstanceProperties read = StrictBinding.bind(environment, InstanceProperties.class);
    if (!read.scheme.matches("https?")) {
      throw new PropertyValue(DiscoveryProperties.PREFIX + ".scheme", read.scheme)
          .refused("is not supported", "Set it to http or https.");
    }
    if (read.port != null && (read.port < 1 || read.port > PropertyValue.PORT_MAX)) {
      throw new PropertyValue(DiscoveryProperties.PREFIX + ".port", read.port.toString())
          .refused("is not a port", "Remove it to register the port of the web server.");
    }
    return read;
  }
}
