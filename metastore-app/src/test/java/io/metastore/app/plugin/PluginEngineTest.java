package io.metastore.app.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageView;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The wrappers around a plug-in. One that lacks a method of the SPI would use its default. */
final class PluginEngineTest {
  private final ClassLoader ofPlugin = new ClassLoader() {};
  private final PluginContext context = new PluginContext(ofPlugin);
  private final List<String> calls = new ArrayList<>();

  @Test
  void eachMethodOfTheSpiReachesThePluginWithItsContextLoader() throws Exception {
    Class<StorageEngineProvider> provider = StorageEngineProvider.class;
    callAll(provider, new PluginProvider(recording(provider), context, Optional.empty()));
    callAll(StorageEngine.class, new PluginEngine(recording(StorageEngine.class), context));
    callAll(StorageView.class, new PluginEngine.PluginView(recording(StorageView.class), context));
    callAll(Cursor.class, new PluginEngine.PluginCursor(recording(Cursor.class), context));
  }

  @Test
  void guardOfRocksDbPassesEachMethodOn() {
    for (Method method : StorageEngineProvider.class.getMethods()) {
      assertEquals(
          1,
          List.of(OneRocksDb.GuardedProvider.class.getDeclaredMethods()).stream()
              .filter(own -> own.getName().equals(method.getName()))
              .count(),
          method::toString);
    }
  }

  private <T> void callAll(Class<T> type, T wrapper) throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    for (Method method : type.getMethods()) {
      calls.clear();
      method.invoke(
          wrapper,
          List.of(method.getParameterTypes()).stream().map(PluginEngineTest::any).toArray());
      assertEquals(List.of(method.getName()), calls);
      assertSame(before, Thread.currentThread().getContextClassLoader());
    }
  }

  private <T> T recording(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              assertSame(ofPlugin, Thread.currentThread().getContextClassLoader());
              calls.add(method.getName());
              return any(method.getReturnType());
            }));
  }

  private static @Nullable Object any(Class<?> type) {
    if (type == List.class) {
      return List.of();
    }
    if (type == int.class) {
      return 0;
    }
    return type == boolean.class ? Boolean.FALSE : null;
  }
}
