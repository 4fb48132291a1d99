package io.metastore.spring.store;

import io.metastore.api.Metastore;
import io.metastore.spring.store.MetastoreProperties.Embedded;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Embedded stores of Spring's tests. Spring keeps several contexts open, but only one store can
 * have a directory or a port. So these contexts share the store, and the last one closes it.
 * Thread-safe.
 */
final class SharedStores {
  private static final Logger LOG = LoggerFactory.getLogger(SharedStores.class);

  private static final Object LOCK = new Object();
  // Guarded by LOCK, as are the users of each store.
  private static final Map<String, OpenStore> BY_PLACE = new HashMap<>();

  private record OpenStore(Metastore store, Embedded settings, Set<Object> users) {}

  private SharedStores() {}

  /** Returns the store with this directory or port, and opens it if no context has it. */
  static Metastore open(Embedded settings, Supplier<Metastore> opener) {
    String place = place(settings);
    if (place == null) {
      return opener.get();
    }
    synchronized (LOCK) {
      OpenStore open =
          BY_PLACE.computeIfAbsent(
              place, absent -> new OpenStore(opener.get(), settings, new HashSet<>()));
      if (!open.settings().equals(settings)) {
        LOG.warn(
            "Another test has opened the store at {}, so this test's metastore.embedded.* has no effect",
            place);
      }
      return addUser(place, open);
    }
  }

  /** Returns what no second store can have; null if there is no such thing. */
  private static @Nullable String place(Embedded settings) {
    if (settings.directory() != null) {
      PropertyValue directory =
          new PropertyValue("metastore.embedded.directory", settings.directory());
      return directory.path().toAbsolutePath().normalize().toString();
    }
    String address = settings.clientAddress();
    if (address != null && !address.endsWith(":0")) {
      return address;
    }
    return settings.cluster() == null
        ? null
        : settings.cluster().name() + settings.cluster().members();
  }

  private static Metastore addUser(String place, OpenStore open) {
    Object user = new Object();
    open.users().add(user);
    MethodInterceptor closing =
        call -> {
          if (!call.getMethod().getName().equals("close")) {
            return call.proceed();
          }
          removeUser(place, open, user);
          return null;
        };
    ProxyFactory proxy = new ProxyFactory(open.store());
    proxy.addAdvice(closing);
    return (Metastore) proxy.getProxy(open.store().getClass().getClassLoader());
  }

  private static void removeUser(String place, OpenStore open, Object user) {
    synchronized (LOCK) {
      if (open.users().remove(user) && open.users().isEmpty()) {
        BY_PLACE.remove(place);
        open.store().close();
      }
    }
  }
}
