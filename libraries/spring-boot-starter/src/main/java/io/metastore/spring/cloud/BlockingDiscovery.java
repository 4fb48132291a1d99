package io.metastore.spring.cloud;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Spring Cloud's discovery client on the services of the store. Thread-safe. */
record BlockingDiscovery(ServiceCatalog catalog) implements DiscoveryClient {
  @Override
  public String description() {
    return "MetaStore";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return catalog.instances(service);
  }

  @Override
  public List<String> getServices() {
    return catalog.names();
  }

  /** Comes after the client for instances that the application's properties list. */
  @Override
  public int getOrder() {
    return DEFAULT_ORDER + 1;
  }
}
