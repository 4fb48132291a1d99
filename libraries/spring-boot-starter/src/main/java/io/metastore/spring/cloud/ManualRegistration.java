package io.metastore.spring.cloud;

import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.spring.store.DiscoveryProperties;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Observer of the store's bean, which sees whether the application registers itself in its service.
 * No bean shows that, because it takes only a call such as {@code store.registry(name).register}.
 *
 * <p>An application with a property of {@code metastore.discovery} has asked for the starter's
 * registration, and is not observed. Nor are namespaces, through which the starter itself writes.
 *
 * <p>Thread-safe.
 */
final class ManualRegistration implements BeanPostProcessor {
  private final CompletableFuture<Void> seen = new CompletableFuture<>();
  private final boolean discoveryIsConfigured;
  private final String servicePrefix;

  ManualRegistration(ConfigurableEnvironment environment) {
    discoveryIsConfigured =
        Binder.get(environment)
            .bind("metastore.discovery", Bindable.mapOf(String.class, Object.class))
            .isBound();
    servicePrefix =
        DiscoveryProperties.of(environment).prefix()
            + environment.getProperty("spring.application.name", "application")
            + "/";
  }

  boolean isSeen() {
    return seen.isDone();
  }

  /** Runs an action just before the application writes its key, or at once if it has done so. */
  void whenSeen(Runnable action) {
    var _ = seen.thenRun(action);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    return !discoveryIsConfigured
            && bean instanceof Metastore store
            && mayBeWrapped(bean.getClass())
        ? observed(store)
        : bean;
  }

  /**
   * Returns false for a mock or a class of the application, which others may need as that class.
   */
  private static boolean mayBeWrapped(Class<?> type) {
    return Proxy.isProxyClass(type)
        || (type.getName().startsWith("io.metastore.") && Modifier.isFinal(type.getModifiers()));
  }

  private Metastore observed(Metastore store) {
    ProxyFactory proxy = new ProxyFactory(store);
    proxy.addAdvice((MethodInterceptor) call -> observe((ProxyMethodInvocation) call));
    return (Metastore) proxy.getProxy(store.getClass().getClassLoader());
  }

  private @Nullable Object observe(ProxyMethodInvocation call) throws Throwable {
    Method method = call.getMethod();
    if (method.getName().equals("registry")) {
      // A registry writes through the store that has made it, which must be the observed one.
      return InvocationHandler.invokeDefault(call.getProxy(), method, call.getArguments());
    }
    if (method.getParameterCount() > 0 && registers(call.getArguments()[0])) {
      seen.complete(null);
    }
    Object result = call.proceed();
    return method.getName().equals("withTimeout") && result instanceof Metastore view
        ? observed(view)
        : result;
  }

  private boolean registers(@Nullable Object request) {
    return switch (request) {
      case Put put -> put.lease().orElse(0) != 0 && isInstance(put.key().utf8());
      case Txn txn -> txn.success().stream().anyMatch(this::registers);
      case null, default -> false;
    };
  }

  private boolean isInstance(String key) {
    return key.startsWith(servicePrefix) && key.indexOf('/', servicePrefix.length()) < 0;
  }
}
