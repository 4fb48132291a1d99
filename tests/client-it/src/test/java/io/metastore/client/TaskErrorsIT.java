package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.jdi.ThreadReference;
import io.metastore.support.TestThread;
import io.metastore.testkit.Await;
import io.metastore.testkit.ShortJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that members, clients and recipes work again after an Error in their threads. */
@Timeout(value = 1200, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TaskErrorsIT {
  private static final Pattern TASKS =
      Pattern.compile(
          System.getProperty(
              "metastore.it.only", "(a/|metastore|clients/|leader-monitor|multiThread|ID).*"));

  /** Threads that end by themselves, or run only on a slow disk or when their member stops. */
  private static final Pattern BRIEF =
      Pattern.compile(
          ".*(/action|reply|scan-|list-|disk-(get|drain|probe)|-thread|groupManagement|Election|founder|greeting|arrival|admission|shutdown).*");

  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private final Semaphore restarts = new Semaphore(0);
  @TempDir private Path folder;

  private void listen(Process program) {
    TestThread.start(
        () -> {
          program
              .inputReader()
              .lines()
              .forEach(
                  line -> {
                    if (line.startsWith("> ")) {
                      answers.add(line);
                    } else {
                      System.out.println(line);
                      restarts.release(line.contains("failed, and starts again") ? 1 : 0);
                    }
                  });
          answers.add("the program has ended");
        });
  }

  private String ask(Process program, String command) throws Exception {
    program.outputWriter().append(command).append('\n').flush();
    return answers.take();
  }

  @Test
  void everythingWorksAfterAFullHeap() throws Exception {
    List<String> command =
        ShortJvm.command(
            "-Xmx64m",
            "-XX:+UseG1GC",
            "-XX:-UseGCOverheadLimit",
            "-Djava.io.tmpdir=" + folder,
            "-cp",
            System.getProperty("java.class.path"),
            HostProgram.class.getName());
    Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      listen(program);
      assertEquals("> works", ask(program, "check"));
      String answer = ask(program, "fill");
      // A member whose close has missed a deadline on the full heap must not start again.
      assertEquals("> works", answer.equals("> ended") ? ask(program, "reopen") : answer);
      assertEquals("> works", ask(program, "check"));
    } finally {
      program.destroyForcibly().waitFor();
    }
  }

  @Test
  @Tag("nightly")
  void eachTaskRunsAgainOrIsReported() throws Exception {
    try (ErrorInjector injector =
        new ErrorInjector(HostProgram.class, "-Djava.io.tmpdir=" + folder)) {
      listen(injector.process());
      assertEquals("> works", ask(injector.process(), "check"));
      List<String> kinds =
          injector.threads().values().stream()
              .map(TaskErrorsIT::kind)
              .filter(TASKS.asMatchPredicate())
              .filter(BRIEF.asMatchPredicate().negate())
              .distinct()
              .sorted()
              .toList();
      assertFalse(kinds.isEmpty());
      for (String kind : kinds) {
        inject(injector, kind);
      }
    }
  }

  @Test
  @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void tasksOfAutopilotAndBackupsRunAgain() throws Exception {
    try (ErrorInjector injector =
        new ErrorInjector(HostProgram.class, "-Djava.io.tmpdir=" + folder, "-Dbackups=" + folder)) {
      listen(injector.process());
      assertEquals("> works", ask(injector.process(), "check"));
      for (String task :
          List.of(
              "steering",
              "departures",
              "report",
              "tick",
              "lookout",
              "archive",
              "archive-watch",
              "archive-snapshots",
              "snapshots")) {
        List<ThreadReference> found = threads(injector, ".*/" + task);
        assertEquals(1, found.size(), task);
        inject(injector, kind(found.getFirst().name()));
        Await.until(task + " is logged", () -> restarts.tryAcquire());
      }
      long archived = archivedFiles();
      while (archivedFiles() <= archived) {
        assertEquals("> works", ask(injector.process(), "check"));
      }
    }
  }

  private long archivedFiles() {
    return Await.answer(
        "the archive's files",
        () -> {
          try (Stream<Path> files = Files.walk(folder.resolve("archive"))) {
            return files.count();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private void inject(ErrorInjector injector, String kind) throws Exception {
    Process program = injector.process();
    List<ThreadReference> members = threads(injector, "[ab]/commit");
    Await.until("a thread of " + kind, () -> !threads(injector, Pattern.quote(kind)).isEmpty());
    List<ThreadReference> victims = threads(injector, Pattern.quote(kind));
    System.out.println("error in " + victims.size() + " of " + kind);
    victims.forEach(injector::arm);
    if (kind.equals("a/embedded/restart")) {
      assertEquals("> reported", ask(program, "await the failure"));
      assertEquals("> works", ask(program, "reopen"));
      return;
    }
    assertTrue(ask(program, "check").startsWith("> "), kind);
    // A task that still waits gets the error in place of its InterruptedException.
    threads(injector, Pattern.quote(kind)).stream()
        .filter(one -> victims.contains(one) && !injector.wasHit(one))
        .forEach(ThreadReference::interrupt);
    Await.until(
        "an error in " + kind,
        () ->
            victims.stream().anyMatch(injector::wasHit)
                || Collections.disjoint(victims, injector.threads().keySet()));
    if (victims.stream().noneMatch(injector::wasHit)) {
      // They have ended by themselves, as at an election.
      inject(injector, kind);
      return;
    }
    String answer = ask(program, "check");
    if (kind.equals("metastore-watch-listener")) {
      assertEquals("> reported", answer);
    } else {
      assertEquals("> works", answer, kind);
      Await.until(kind + " runs again", () -> !threads(injector, Pattern.quote(kind)).isEmpty());
    }
    // A member starts again only a few times in a row.
    if (!answer.equals("> works") || !members.equals(threads(injector, "[ab]/commit"))) {
      assertEquals("> works", ask(program, "reopen"), kind);
    }
  }

  private static List<ThreadReference> threads(ErrorInjector injector, String kinds) {
    return injector.threads().entrySet().stream()
        .filter(thread -> kind(thread.getValue()).matches(kinds))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns a thread's name without ids and numbers. */
  private static String kind(String name) {
    return name.replaceAll("\\p{XDigit}{12,}", "ID").replaceAll("\\d+", "");
  }
}
