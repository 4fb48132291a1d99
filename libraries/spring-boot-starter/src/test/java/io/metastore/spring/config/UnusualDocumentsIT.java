package io.metastore.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Bytes;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.spring.store.EarlyStore;
import io.metastore.spring.store.SetupException;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;

/** Documents and imports that {@link RandomDocuments} does not make, compared with files. */
final class UnusualDocumentsIT {
  private static final String PACKAGED = "own/application.yaml";
  private static final String IMPORT = "spring.config.import: ${where}a/\n";
  private static final Metastore STORE =
      Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)).open();

  static class Application {}

  @AfterAll
  static void closeTheStore() {
    STORE.close();
  }

  static List<Map<String, String>> layouts() {
    String prod = "spring.profiles.active: prod\n";
    String onProd = "---\nspring.config.activate.on-profile: prod\n";
    return List.of(
        Map.of("a/application.yaml", "{}"),
        Map.of("a/application.yaml", "---\n# nothing\n---\napp.a: 1\n---\n{}\n...\n"),
        Map.of("a/application.yaml", "x: &x {a: 010, b: ~, c: [], d: {}}\napp: {<<: *x, on: no}"),
        Map.of("a/application.yaml", "app:\n  '[/a.b]': |\n    x\n\n  d: 2020-01-01\n  f: 1.10"),
        Map.of("a/application.properties", "app.a=Gr\u00fc\u00dfe\napp.b[]=x,\\\n y\n!---\napp.c"),
        Map.of(
            PACKAGED,
            prod + "app.a: own\n" + onProd + IMPORT + "app.b: own",
            "own/application-prod.yaml",
            "app.c: own",
            "a/application.yaml",
            "app: {a: a, b: a, c: a}",
            "a/application-prod.yaml",
            "app: {b: a-prod, c: a-prod}"),
        Map.of(
            PACKAGED,
            prod + IMPORT,
            "own/application-prod.yaml",
            "spring.config.import: ${where}b/db.yaml\napp: {a: own, b: own, c: own}",
            "a/application.yaml",
            "spring.config.import: ../b/more.yaml",
            "a/application-prod.yaml",
            "app: {a: a-prod, b: a-prod, d: a-prod}",
            "b/db.yaml",
            "app.a: db",
            "b/more.yaml",
            "app.e: more",
            "b/more-prod.yaml",
            "app: {a: more-prod, c: more-prod, d: more-prod}"),
        Map.of(
            PACKAGED,
            prod,
            "own/application-prod.yaml",
            IMPORT,
            "a/application.yaml",
            "spring.config.import: db.yaml",
            "a/application.properties",
            "app.a=a",
            "a/db.yaml",
            "app.b: db",
            "a/db-prod.yaml",
            "app.a: db-prod"),
        Map.of(
            PACKAGED,
            "spring.profiles.active: prod,eu\n" + IMPORT,
            "a/application.yaml",
            "spring.profiles: {active: 'prod,eu', group.dev: db}\napp.a: 1"));
  }

  @ParameterizedTest
  @MethodSource("layouts")
  void storedDocumentsGiveTheValuesOfFiles(Map<String, String> documents, @TempDir Path folder)
      throws IOException {
    write(folder, Map.of(PACKAGED, IMPORT));
    write(folder, documents);
    assertEquals(values("file:", folder), values("metastore:", folder));
  }

  /**
   * Random trees of imports. Each pair of documents has a property in common, so the values show
   * the whole ranking.
   */
  @Test
  void nestedImportsRankLikeFiles(@TempDir Path root) throws IOException {
    Random random = Seed.random("UnusualDocumentsIT");
    for (int round = 0; round < 40; round++) {
      Map<String, String> documents = new TreeMap<>();
      addTree(random, documents, "own/application", 0);
      for (String name : List.copyOf(documents.keySet())) {
        StringBuilder properties = new StringBuilder();
        for (String other : documents.keySet()) {
          String pair = name.compareTo(other) < 0 ? name + other : other + name;
          properties.append("app.%s: %s\n".formatted(pair.replaceAll("\\W", "x"), name));
        }
        documents.put(name, properties + documents.get(name));
      }
      documents.compute(PACKAGED, (_, text) -> "spring.profiles.active: prod\n" + text);
      Path folder = root.resolve("" + round);
      write(folder, documents);
      assertEquals(values("file:", folder), values("metastore:", folder), documents::toString);
    }
  }

  /** Adds a document, perhaps its variant, and their imports. Those in s/ are stored. */
  private static void addTree(Random random, Map<String, String> to, String name, int depth) {
    for (String suffix : random.nextInt(3) > 0 ? List.of("", "-prod") : List.of("")) {
      String path = name + suffix + ".yaml";
      to.put(path, "");
      List<String> imports = new ArrayList<>();
      int count = depth == 0 ? 2 : depth < 3 && to.size() < 16 ? random.nextInt(3) : 0;
      while (imports.size() < count) {
        boolean stored = name.startsWith("s/") || random.nextBoolean();
        String child = (stored ? "s/" : "f/") + to.size();
        addTree(random, to, child, depth + 1);
        imports.add((stored ? "${where}" : "file:${folder}") + child + ".yaml");
      }
      String part = random.nextInt(4) == 0 ? "---\nspring.config.activate.on-profile: prod\n" : "";
      if (count > 0) {
        to.put(path, part + "spring.config.import: " + String.join(",", imports) + "\n");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"active: prod", "group.prod: db"})
  void documentThatWouldDropAProfileIsRefused(String line, @TempDir Path folder)
      throws IOException {
    String own = "spring.profiles: {active: 'prod,eu', group.prod: 'db,mq'}\n" + IMPORT;
    write(folder, Map.of(PACKAGED, own, "a/application.yaml", "spring.profiles." + line));
    String message =
        assertThrows(SetupException.class, () -> values("metastore:", folder)).description();
    assertTrue(message.contains("change the profiles from [db, eu, mq, prod]"), message);
  }

  /** Each document becomes a file, and a key with the path of that file. */
  private static void write(Path folder, Map<String, String> documents) throws IOException {
    for (Map.Entry<String, String> document : documents.entrySet()) {
      Path path = folder.resolve(document.getKey());
      byte[] bytes = document.getValue().getBytes(ISO_8859_1);
      Files.createDirectories(path.getParent());
      Files.write(path, bytes);
      STORE.put(Put.of(Bytes.of(path.toString()), Bytes.copyOf(bytes)));
    }
  }

  private static Map<String, Object> values(String scheme, Path folder) {
    SpringApplication application = new SpringApplication(Application.class);
    application.addInitializers(new EarlyStore(STORE)::register);
    try (var context =
        application.run(
            "--spring.config.additional-location=file:" + folder + "/own/",
            "--folder=" + folder + "/",
            "--where=" + scheme + folder + "/")) {
      return Binder.get(context.getEnvironment())
          .bind("app", Bindable.mapOf(String.class, Object.class))
          .orElse(Map.of());
    }
  }
}
