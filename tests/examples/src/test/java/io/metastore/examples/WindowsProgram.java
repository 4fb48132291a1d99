package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.file.DurableFiles;
import io.metastore.api.file.FileTrees;
import io.metastore.api.file.PrivateFiles;
import io.metastore.junit.TestStore;
import io.metastore.testkit.Await;
import java.io.File;
import java.io.FileInputStream;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclFileAttributeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Program that {@link WindowsIT} runs in an empty folder. A failed check ends it with code 1. */
public final class WindowsProgram {
  private WindowsProgram() {}

  /** The arguments are "files", "junit", or the name of an engine and three free ports. */
  public static void main(String[] arguments) throws Exception {
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              failure.printStackTrace();
              Runtime.getRuntime().halt(1);
            });
    assertEquals("\\", File.separator);
    switch (arguments[0]) {
      case "files" -> replaceAnOpenFile();
      case "junit" -> useTheExtension();
      default -> {
        Path folder = Files.createDirectory(Path.of("Jörg's data"));
        saveSnapshot(folder, arguments[0]);
        growCluster(
            folder,
            arguments[0],
            Stream.of(arguments)
                .skip(1)
                .map(port -> URI.create("http://127.0.0.1:" + port))
                .toList());
        // Fails if a file is still open.
        FileTrees.delete(folder);
      }
    }
  }

  private static void replaceAnOpenFile() throws Exception {
    Path target = Files.writeString(Path.of("target"), "old");
    Path source = Files.writeString(PrivateFiles.createTemporary(Path.of("."), "new", ""), "new");
    FutureTask<Path> replacing =
        new FutureTask<>(
            () -> {
              DurableFiles.replace(source, target);
              return target;
            });
    try (InputStream reader = new FileInputStream(target.toFile())) {
      assertEquals('o', reader.read());
      Thread thread = Thread.ofPlatform().start(replacing);
      Await.until(
          "the first attempt",
          () -> replacing.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    }
    assertEquals("new", Files.readString(replacing.get()));
    AclFileAttributeView access = Files.getFileAttributeView(target, AclFileAttributeView.class);
    assertFalse(access.getAcl().toString().contains("Everyone"), access.getAcl()::toString);
  }

  private static void useTheExtension() {
    try (TestStore store = TestStore.openWithTls(1, "memory")) {
      Await.answer("a put", () -> store.client().put("/greeting", "hello"));
      store.members().getFirst().restart();
      assertGreets(store.members().getFirst().store());
    }
  }

  private static void saveSnapshot(Path folder, String engine) throws Exception {
    EmbeddedSetup options = options(folder, engine, Metastore.inMemory());
    try (Metastore store = options.open()) {
      store.put("/greeting", "hello");
    }
    try (Metastore reopened = options.open()) {
      assertGreets(reopened);
      reopened.admin().saveSnapshot(folder.resolve("snapshot"));
    }
  }

  /** The log of a restored member lacks the keys, so the other members replace their stores. */
  private static void growCluster(Path folder, String engine, List<URI> urls) throws Exception {
    URI first = urls.getFirst();
    EmbeddedSetup restored =
        options(folder, engine, Metastore.inMemory().asMember("a", Map.of("a", first), "token"));
    restored.restoreSnapshot(folder.resolve("snapshot"));
    try (Metastore a = restored.open();
        Metastore b =
            options(
                    folder,
                    engine,
                    Metastore.inMemory().asMember("b", urls.get(1), "token").joining(first))
                .open()) {
      awaitVoters(a, 2);
      try (Metastore c =
          options(
                  folder,
                  engine,
                  Metastore.inMemory().asMember("c", urls.get(2), "token").joining(first))
              .open()) {
        awaitVoters(a, 3);
        assertGreets(c);
      }
      assertGreets(b);
    }
  }

  private static void awaitVoters(Metastore store, int count) {
    Await.until(
        count + " voters",
        () ->
            Await.answer("the members", store.admin()::members).stream()
                    .filter(member -> !member.learner())
                    .count()
                == count);
  }

  private static EmbeddedSetup options(Path folder, String engine, EmbeddedSetup member) {
    return member
        .withDirectory(folder.resolve(member.options().name()))
        .withStorage(engine)
        .withRequestTimeout(Duration.ofMinutes(1));
  }

  private static void assertGreets(Metastore store) {
    assertEquals(
        "hello", Await.answer("a get", () -> store.get("/greeting")).orElseThrow().valueText());
  }
}
