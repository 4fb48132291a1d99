package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.InstanceRegistry;
import io.metastore.api.Keys;
import io.metastore.api.Lock;
import io.metastore.api.Metastore;
import io.metastore.api.PrefixCache;
import io.metastore.api.Put;
import io.metastore.testkit.ShortJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of callback calls {@code System.exit}, and a shutdown hook closes everything. */
final class ExitInListenerIT {
  private static final int EXIT_CODE = 42;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void programEnds(boolean embedded) throws Exception {
    Path output = folder.resolve("output");
    try (Metastore server = Patient.openServer()) {
      String url = embedded ? "" : server.endpoints().getFirst().toString();
      String classPath = System.getProperty("java.class.path");
      Process program =
          new ProcessBuilder(ShortJvm.command("-cp", classPath, Program.class.getName(), url))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        assertTrue(program.waitFor(2, TimeUnit.MINUTES), Files.readString(output));
        assertEquals(EXIT_CODE, program.exitValue(), Files.readString(output));
        assertTrue(Files.readString(output).contains("all closed"), Files.readString(output));
      } finally {
        program.destroyForcibly();
      }
    }
  }

  /** Its hook begins when all callbacks run. None of them returns. */
  static final class Program {
    private static final CountDownLatch CALLBACKS = new CountDownLatch(7);

    private Program() {}

    public static void main(String[] arguments) {
      Metastore store =
          arguments[0].isEmpty() ? Patient.inMemory().open() : Patient.to(arguments[0]).connect();
      List<Runnable> closes = new ArrayList<>();
      closes.add(store.watch(Keys.prefix("/changed"), event -> exit())::close);
      PrefixCache cache = store.cache("/changed");
      cache.addListener(change -> exitIf(!change.events().isEmpty()));
      closes.add(cache::close);
      closes.add(store.admin().onLeaderChange(change -> exit())::close);
      Lock.Held held = store.lock("/lost/lock").acquire();
      held.onLost(Program::exit);
      closes.add(held::close);
      AtomicBoolean again = new AtomicBoolean();
      InstanceRegistry registry = store.registry("/lost/instances");
      closes.add(registry.register("a", "", lease -> exitIf(again.getAndSet(true)))::close);
      Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAll(closes, store)));

      store.delete(Delete.of(Keys.prefix("/lost/")));
      // On a thread of its own, which runs the stage itself if the answer comes first.
      Thread.ofPlatform()
          .start(() -> store.async().put(Put.of("/changed", "")).thenRun(Program::exit).join());
      store.update(
          "/updated",
          old -> {
            exit();
            return "";
          });
    }

    private static void closeAll(List<Runnable> closes, Metastore store) {
      // Together, because some wait for seconds.
      closes.stream().map(Thread.ofPlatform()::start).toList().forEach(Program::await);
      store.close();
      System.out.println("all closed");
    }

    private static void await(Thread thread) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    private static void exitIf(boolean wanted) {
      if (wanted) {
        exit();
      }
    }

    @SuppressWarnings("SystemExitOutsideMain") // The exit in a callback is what is tested.
    private static void exit() {
      CALLBACKS.countDown();
      try {
        CALLBACKS.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      System.exit(EXIT_CODE);
    }
  }
}
