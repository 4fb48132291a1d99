package io.metastore.spring.cloud;

import io.metastore.api.KeyValue;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.WatchEvent;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.host.TaskErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Live instances of all services. The first lookup reads them into a cache that follows the store.
 * Later lookups do not call the store, and during an outage they return the last known instances.
 * If the first read fails, a thread repeats it, and lookups find nothing meanwhile. Thread-safe.
 */
final class ServiceCatalog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceCatalog.class);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Metastore services;
  private final ApplicationEventPublisher events;
  private final ReentrantLock opening = new ReentrantLock();
  // Written by the first lookup or by the retrier. Null until the store has answered.
  private volatile @Nullable PrefixCache cache;
  // Written under opening. Null unless the first lookup has failed.
  private volatile @Nullable Thread retrier;
  // Written by the thread that closes the context.
  private volatile boolean closed;

  /** Takes a namespace whose keys have the form {@code NAME/ID}. */
  ServiceCatalog(Metastore services, ApplicationEventPublisher events) {
    this.services = services;
    this.events = events;
  }

  List<ServiceInstance> instances(String service) {
    String folder = service + "/";
    return entries()
        .filter(entry -> entry.keyText().startsWith(folder))
        .flatMap(entry -> instance(entry).stream())
        .toList();
  }

  List<String> names() {
    return entries()
        .flatMap(entry -> instance(entry).stream())
        .map(ServiceInstance::getServiceId)
        .distinct()
        .toList();
  }

  private Stream<KeyValue> entries() {
    if (cache == null) {
      open();
    }
    PrefixCache open = cache;
    return open == null ? Stream.empty() : open.snapshot().entries().values().stream();
  }

  /** Does not throw, because Spring Cloud would then not ask its other discovery clients. */
  private void open() {
    PrefixCache opened;
    opening.lock();
    try {
      if (cache != null || retrier != null || closed) {
        return;
      }
      opened = services.cache("");
      cache = opened;
    } catch (MetastoreException e) {
      LOG.warn("No service is known until the store can be read: {}", e.getMessage());
      // This catalog owns the thread. It may run the application's listeners.
      retrier =
          Thread.ofPlatform()
              .daemon()
              .name("metastore-discovery")
              .start(TaskErrors.restarting(this::retry));
      return;
    } finally {
      opening.unlock();
    }
    follow(opened);
  }

  private void retry() {
    while (cache == null && !closed) {
      try {
        PrefixCache opened = services.cache("");
        cache = opened;
        follow(opened);
      } catch (MetastoreException e) {
        LOG.debug("The services cannot be read yet: {}", e.getMessage());
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void follow(PrefixCache opened) {
    if (closed) {
      opened.close();
    } else {
      opened.addListener(this::changed);
    }
  }

  private void changed(PrefixCache.Change change) {
    for (WatchEvent event : change.events()) {
      if (event instanceof WatchEvent.Stored stored && instance(stored.entry()).isEmpty()) {
        LOG.warn(
            "The instance {} is ignored. It needs a key NAME/ID and a value http://HOST:PORT",
            stored.entry().keyText().replaceAll("\\p{Cc}", "?"));
      }
    }
    // Spring Cloud Gateway renews its routes at this event.
    events.publishEvent(new HeartbeatEvent(this, change.revision()));
  }

  private static Optional<ServiceInstance> instance(KeyValue entry) {
    String[] nameAndId = entry.keyText().split("/", 2);
    return nameAndId.length < 2 || nameAndId[0].isEmpty()
        ? Optional.empty()
        : InstanceUrl.parse(nameAndId[0], unescaped(nameAndId[1]), entry.valueText());
  }

  /** A registry escapes the slashes of an id. */
  private static String unescaped(String id) {
    return id.replace("%2F", "/").replace("%25", "%");
  }

  @Override
  public void close() {
    closed = true;
    Thread retrying = retrier;
    if (retrying != null) {
      retrying.interrupt();
    }
    PrefixCache open = cache;
    if (open != null) {
      open.close();
    }
  }
}
