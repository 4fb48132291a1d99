package io.metastore.spring.cloud;

import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Spring Cloud's reactive discovery client on the services of the store. Thread-safe. */
record ReactiveDiscovery(ServiceCatalog catalog) implements ReactiveDiscoveryClient {
  @Override
  public String description() {
    return "MetaStore";
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return offEventLoop(() -> catalog.instances(service));
  }

  @Override
  public Flux<String> getServices() {
    return offEventLoop(catalog::names);
  }

  /** Comes after the client for instances that the application's properties list. */
  @Override
  public int getOrder() {
    return DEFAULT_ORDER + 1;
  }

  /** Runs a lookup on a thread that may block, because the first lookup waits for the store. */
  private static <T> Flux<T> offEventLoop(Callable<List<T>> lookup) {
    return Mono.fromCallable(lookup)
        .subscribeOn(Schedulers.boundedElastic())
        .flatMapMany(Flux::fromIterable);
  }
}
