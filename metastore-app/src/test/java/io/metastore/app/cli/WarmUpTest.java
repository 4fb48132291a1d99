package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the steps of a warm-up. {@code WarmUpIT} tests its effect. */
class WarmUpTest {
  private static final AtomicBoolean INITIALIZED = new AtomicBoolean();
  private static final AtomicBoolean LATE_INITIALIZED = new AtomicBoolean();

  /** Directive that changes nothing in the JVM of the tests. */
  private static final String DIRECTIVE =
      "[{\"match\": \"NoSuchClass.*\", \"c1\": {\"BackgroundCompilation\": false}}]";

  @TempDir private Path folder;

  /** Class that only a warm-up initialises. */
  static final class Listed {
    static {
      INITIALIZED.set(true);
    }

    private Listed() {}
  }

  /** Class that a warm-up has no time for. */
  static final class Late {
    static {
      LATE_INITIALIZED.set(true);
    }

    private Late() {}
  }

  /** Compilers that are busy for some time, except in the third interval. */
  private static final class FakeCompilers implements WarmUp.Compilers {
    private final Duration busy;
    private final List<Path> directives = new ArrayList<>();
    private Duration observed = Duration.ZERO;

    FakeCompilers(Duration busy) {
      this.busy = busy;
    }

    @Override
    public void addDirective(Path file) {
      directives.add(file);
    }

    @Override
    public void removeDirective() {
      directives.removeLast();
    }

    @Override
    public long observe(Duration time) {
      observed = observed.plus(time);
      boolean paused = observed.equals(time.multipliedBy(3));
      return observed.compareTo(busy) <= 0 && !paused ? time.toMillis() / 2 : 1;
    }
  }

  private String cache(String... classes) throws IOException {
    Path cache = Files.createDirectories(folder.resolve("with a space"));
    Files.write(cache.resolve("start.classes"), List.of(classes));
    Files.writeString(cache.resolve("start.directive"), DIRECTIVE);
    return cache.toString();
  }

  /** Begins a warm-up whose time passes only while it observes the compilers. */
  private static WarmUp begin(String cache, FakeCompilers compilers) {
    return WarmUp.begin(cache, compilers, () -> compilers.observed.toNanos());
  }

  @Test
  void classesAreInitializedAndUnknownOnesSkipped() throws Exception {
    WarmUp warmUp =
        begin(
            cache("jdk.proxy1.$Proxy999", "", Listed.class.getName()),
            new FakeCompilers(Duration.ZERO));
    Thread.currentThread().interrupt();
    warmUp.initializeClasses(false);
    assertTrue(Thread.interrupted());
    assertFalse(INITIALIZED.get(), "a signal does not wait for the warm-up");
    warmUp.initializeClasses(false);
    assertTrue(INITIALIZED.get());
  }

  @Test
  void endsWhenTheCompilersHaveLittleToDo() throws Exception {
    FakeCompilers compilers = new FakeCompilers(Duration.ofSeconds(1));
    WarmUp warmUp = begin(cache("java.lang.String"), compilers);
    assertFalse(warmUp.finished().isDone());
    assertEquals(1, compilers.directives.size());
    warmUp.initializeClasses(false);
    warmUp.finish(() -> false);
    assertTrue(warmUp.finished().isDone());
    assertEquals(Duration.ofMillis(1200), compilers.observed);
    assertEquals(List.of(), compilers.directives);
  }

  @Test
  void busyCompilersDelayReadinessByThreeSecondsAtMost() throws Exception {
    FakeCompilers compilers = new FakeCompilers(Duration.ofHours(1));
    WarmUp warmUp = begin(cache("java.lang.String"), compilers);
    warmUp.initializeClasses(false);
    warmUp.finish(() -> false);
    assertTrue(warmUp.finished().isDone());
    assertEquals(Duration.ofSeconds(3), compilers.observed);
  }

  @Test
  void classesAndCompilersShareTheThreeSeconds() throws Exception {
    FakeCompilers compilers = new FakeCompilers(Duration.ofHours(1));
    List<String> classes = new ArrayList<>(Collections.nCopies(20, "java.lang.String"));
    classes.add(Late.class.getName());
    AtomicLong clock = new AtomicLong();
    WarmUp warmUp =
        WarmUp.begin(
            cache(classes.toArray(String[]::new)),
            compilers,
            () -> clock.addAndGet(Duration.ofSeconds(1).toNanos()));
    warmUp.initializeClasses(false);
    warmUp.finish(() -> false);
    assertFalse(LATE_INITIALIZED.get());
    assertEquals(Duration.ZERO, compilers.observed);
    assertTrue(warmUp.finished().isDone());
    assertEquals(List.of(), compilers.directives);
  }

  @Test
  void serverThatHasEndedDoesNotWait() throws Exception {
    FakeCompilers compilers = new FakeCompilers(Duration.ofHours(1));
    WarmUp warmUp = begin(cache("java.lang.String"), compilers);
    warmUp.initializeClasses(false);
    warmUp.finish(() -> true);
    assertEquals(Duration.ZERO, compilers.observed);
  }

  @Test
  void withoutAListOfClassesThereIsNoWarmUp() throws Exception {
    for (String cache : List.of("", folder.resolve("missing").toString(), cache())) {
      FakeCompilers compilers = new FakeCompilers(Duration.ofHours(1));
      WarmUp warmUp = begin(cache, compilers);
      assertTrue(warmUp.finished().isDone(), cache);
      warmUp.finish(() -> false);
      assertEquals(Duration.ZERO, compilers.observed, cache);
      assertEquals(List.of(), compilers.directives, cache);
    }
  }

  @Test
  void theJvmHasTheDirectiveOnlyDuringTheWarmUp() throws Exception {
    WarmUp warmUp = WarmUp.begin(cache("java.lang.String"));
    assertTrue(directivesOfTheJvm().contains("NoSuchClass"));
    warmUp.finish(() -> true);
    assertFalse(directivesOfTheJvm().contains("NoSuchClass"));
  }

  @Test
  void directiveThatTheJvmRefusesMeansNoWarmUp() throws Exception {
    String cache = cache("java.lang.String");
    Files.writeString(Path.of(cache, "start.directive"), "[{");
    assertTrue(WarmUp.begin(cache).finished().isDone());
  }

  private static String directivesOfTheJvm() throws JMException {
    ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
    return (String)
        ManagementFactory.getPlatformMBeanServer()
            .invoke(commands, "compilerDirectivesPrint", null, null);
  }
}
