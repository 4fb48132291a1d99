package io.metastore.spring.cloud;

import io.metastore.spring.store.DiscoveryProperties;
import io.metastore.spring.store.InstanceProperties;
import java.util.LinkedHashMap;
import java.util.Objects;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.core.env.Environment;

/**
 * This application as Spring Cloud's registration. Its port is 0 until the web server runs, unless
 * a property sets the port. Only the thread that starts the application may change it.
 */
final class OwnInstance extends DefaultServiceInstance implements Registration {
  private static final int DEFAULT_SERVER_PORT = 8080;

  OwnInstance(DiscoveryProperties names, InstanceProperties address, Environment environment) {
    super(
        names.instanceId(),
        Objects.requireNonNullElse(
            names.serviceName(), environment.getProperty("spring.application.name", "application")),
        InstanceUrl.bracketed(host(address, environment)),
        Objects.requireNonNullElse(address.port(), 0),
        isHttps(address, Binder.get(environment)),
        new LinkedHashMap<>(address.metadata()));
    if (address.instanceZone() != null) {
      getMetadata().put("zone", address.instanceZone());
    }
  }

  /** Without a scheme, the web server's port has the scheme of the web server. */
  private static boolean isHttps(InstanceProperties address, Binder properties) {
    if (!properties
        .bind("metastore.discovery.scheme", String.class)
        .orElseGet(() -> "")
        .isBlank()) {
      return address.scheme().equals("https");
    }
    return properties.bind("server.ssl", Bindable.mapOf(String.class, Object.class)).isBound()
        && properties.bind("server.ssl.enabled", Boolean.class).orElseGet(() -> true)
        && (address.port() == null
            || address
                .port()
                .equals(properties.bind("server.port", Integer.class).orElse(DEFAULT_SERVER_PORT)));
  }

  /** The defaults are Spring Cloud's, so {@code spring.cloud.inetutils.*} applies to them. */
  private static String host(InstanceProperties address, Environment environment) {
    return address.preferIpAddress()
        ? Objects.requireNonNullElse(
            address.ipAddress(),
            environment.getProperty("spring.cloud.client.ip-address", "127.0.0.1"))
        : Objects.requireNonNullElse(
            address.hostname(),
            environment.getProperty("spring.cloud.client.hostname", "localhost"));
  }

  @Override
  public String getInstanceId() {
    return Objects.requireNonNullElse(super.getInstanceId(), getHost() + ":" + getPort());
  }
}
