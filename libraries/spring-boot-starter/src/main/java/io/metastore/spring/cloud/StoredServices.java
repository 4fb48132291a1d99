package io.metastore.spring.cloud;

import io.metastore.api.InstanceRegistry;
import io.metastore.api.Metastore;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Spring Cloud's service registry on a store. An instance stays registered until it is
 * deregistered: after an outage, a pause or a failed first attempt, it registers as soon as it can.
 * Thread-safe.
 */
final class StoredServices implements ServiceRegistry<Registration> {
  private static final String UP = "UP";
  private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

  private record Name(String service, String id) {
    static Name of(Registration instance) {
      String address = InstanceUrl.bracketed(instance.getHost()) + ":" + instance.getPort();
      return new Name(
          instance.getServiceId(), Objects.requireNonNullElse(instance.getInstanceId(), address));
    }
  }

  private final Metastore services;
  private final Duration ttl;
  private final Map<Name, InstanceRegistry.Registration> registered = new ConcurrentHashMap<>();
  private final Set<Name> outOfService = ConcurrentHashMap.newKeySet();

  /** Takes a namespace whose keys have the form {@code NAME/ID}. */
  StoredServices(Metastore services, Duration ttl) {
    this.services = services;
    this.ttl = ttl;
  }

  /** Throws an {@link IllegalArgumentException} for an instance that cannot be registered. */
  static void check(Registration instance) {
    String service = Name.of(instance).service();
    if (service.isEmpty()) {
      throw new IllegalArgumentException("the service name is empty");
    }
    if (service.contains("/")) {
      throw new IllegalArgumentException("the service name " + service + " has a slash");
    }
    var _ = InstanceUrl.of(instance);
  }

  @Override
  public void register(Registration instance) {
    check(instance);
    Name name = Name.of(instance);
    outOfService.remove(name);
    InstanceRegistry registry = services.registry(name.service()).withTtl(ttl);
    end(registered.put(name, registry.registerOrRetry(name.id(), InstanceUrl.of(instance))));
  }

  @Override
  public void deregister(Registration instance) {
    end(registered.remove(Name.of(instance)));
  }

  /** Returns true if the store has this instance at present. */
  boolean has(Registration instance) {
    InstanceRegistry.Registration registration = registered.get(Name.of(instance));
    return registration != null && registration.isRegistered();
  }

  /** Returns true if somebody has taken this instance out by its status. */
  boolean isOutOfService(Registration instance) {
    return outOfService.contains(Name.of(instance));
  }

  @Override
  public void setStatus(Registration instance, String status) {
    if (status.equalsIgnoreCase(UP)) {
      register(instance);
    } else if (status.equalsIgnoreCase(OUT_OF_SERVICE)) {
      outOfService.add(Name.of(instance));
      deregister(instance);
    } else {
      throw new IllegalArgumentException("the status must be " + UP + " or " + OUT_OF_SERVICE);
    }
  }

  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature
  public <T> T getStatus(Registration instance) {
    return (T) (has(instance) ? UP : OUT_OF_SERVICE);
  }

  @Override
  public void close() {
    registered.keySet().forEach(name -> end(registered.remove(name)));
  }

  private static void end(InstanceRegistry.@Nullable Registration registration) {
    if (registration != null) {
      registration.close();
    }
  }
}
