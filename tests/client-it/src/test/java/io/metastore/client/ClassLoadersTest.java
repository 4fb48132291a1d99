package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.testkit.Await;
import io.metastore.testkit.ShortJvm;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Test of MetaStore in a class loader of its own, as in a fat jar or an application server. */
@Tag("long")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClassLoadersTest {
  /** Application that uses a store, its port and a client. */
  public static final class Application implements Runnable {
    @Override
    public void run() {
      try (Metastore server = Patient.openServer();
          Metastore client = Patient.connect(server)) {
        for (Metastore store : List.of(server, client)) {
          try (Watch watch = store.watch(Keys.all());
              Lock.Held held = store.lock("/lock").acquire()) {
            assertEquals(held.key(), watch.next().key());
            assertEquals(1, store.admin().members().size());
          }
        }
      }
    }
  }

  @Test
  void storeOpensUnderAForeignContextAndLeavesNothingOnTheThread() throws Exception {
    // The JDK's own caches refer softly to classes of records.
    List<String> command =
        ShortJvm.command(
            "-XX:SoftRefLRUPolicyMSPerMB=0",
            "-cp",
            System.getProperty("java.class.path"),
            ClassLoadersTest.class.getName());
    Process host = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(host.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, host.waitFor(), output);
  }

  public static void main(String[] arguments) throws Exception {
    WeakReference<ClassLoader> loader = deploy();
    Await.until(
        "the loader is collected",
        () -> {
          System.gc();
          return loader.refersTo(null);
        });
  }

  private static WeakReference<ClassLoader> deploy() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    // The context has another copy of MetaStore.
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      loader
          .loadClass(Application.class.getName())
          .asSubclass(Runnable.class)
          .getConstructor()
          .newInstance()
          .run();
      assertSame(context, Thread.currentThread().getContextClassLoader());
      return new WeakReference<>(loader);
    }
  }
}
