package io.metastore.spring.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.spring.store.EarlyStore;
import io.metastore.testkit.Await;
import io.metastore.testkit.storage.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * The two rules of imports, with random documents. The oracle is a new application that imports the
 * same documents as files. {@code -Dmetastore.config.applications} sets the number of applications.
 */
final class SameAsFilesIT {
  private static final int APPLICATIONS = Integer.getInteger("metastore.config.applications", 25);
  private static final int CHANGES = 6;
  private static final String REFUSED = "refused";

  @ConfigurationProperties("fixed")
  record Fixed(@Nullable String host, @Nullable String user) {}

  @EnableConfigurationProperties(Fixed.class)
  static class Application {
    @Bean
    @ConfigurationProperties("shop")
    ShopProperties shop() {
      ShopProperties shop = new ShopProperties();
      shop.setTitle("of the method");
      return shop;
    }
  }

  /** Property sources that let a reader run after each step of a change. */
  private static final class ObservedSources extends MutablePropertySources {
    volatile Runnable reader = () -> {};

    @Override
    public void addFirst(PropertySource<?> source) {
      super.addFirst(source);
      reader.run();
    }

    @Override
    public void addBefore(String name, PropertySource<?> source) {
      super.addBefore(name, source);
      reader.run();
    }

    @Override
    public void replace(String name, PropertySource<?> source) {
      super.replace(name, source);
      reader.run();
    }

    @Override
    public @Nullable PropertySource<?> remove(String name) {
      PropertySource<?> removed = super.remove(name);
      reader.run();
      return removed;
    }
  }

  @Test
  void beansEqualThoseOfANewStartWithFilesAndReadersSeeOnlyWholeValues(@TempDir Path folder)
      throws IOException {
    Random random = Seed.random("SameAsFilesIT");
    int accepted = 0;
    try (Metastore store = Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)).open()) {
      for (int index = 0; index < APPLICATIONS; index++) {
        accepted += new Trial(random, store, folder.resolve("" + index), "/" + index + "/").run();
      }
    }
    assertTrue(accepted >= APPLICATIONS, "only " + accepted + " changes were valid");
  }

  /** One application, and the changes of its documents. */
  private static final class Trial {
    private final Random random;
    private final RandomDocuments generator;
    private final Metastore store;
    private final Path folder;
    private final String prefix;
    private final List<String> arguments = new ArrayList<>();
    private final Map<String, String> packaged;
    private final ObservedSources sources = new ObservedSources();
    private Map<String, String> documents = Map.of();
    private Map<String, String> singles = Map.of();
    private int step;

    Trial(Random random, Metastore store, Path folder, String prefix) throws IOException {
      this.random = random;
      this.generator = new RandomDocuments(random);
      this.store = store;
      this.folder = folder;
      this.prefix = prefix;
      boolean inFile = random.nextInt(3) > 0;
      packaged = generator.packaged(inFile ? "spring.config.import: ${where}\n" : "");
      write(folder.resolve("packaged"), packaged);
      arguments.addAll(
          List.of(
              "--spring.config.location=file:" + folder.resolve("packaged") + "/",
              "--spring.config.name=application,shop",
              "--spring.application.name=shop",
              "--spring.profiles.active=" + generator.pick("prod", "prod", "test,prod", "eu", ""),
              "--spring.main.cloud-platform=" + generator.pick("kubernetes", "none"),
              "--spring.main.web-application-type=none",
              "--spring.main.banner-mode=off",
              "--spring.main.log-startup-info=false",
              "--encrypt.key=" + RandomDocuments.KEY));
      if (!inFile) {
        arguments.add("--spring.config.import=${where}");
      }
    }

    /** Returns the number of changes that were applied. */
    int run() throws IOException {
      Txn first = nextDocuments(1);
      Map<String, String> expected = stateWithFiles();
      store.txn(first);
      try (ConfigurableApplicationContext context = start("metastore:" + prefix, sources)) {
        assertEquals(
            expected, context == null ? Map.of(REFUSED, "") : state(context), this::describe);
        int accepted = 0;
        for (int change = 0; context != null && change < CHANGES; change++) {
          accepted += change(context) ? 1 : 0;
        }
        return accepted;
      }
    }

    private boolean change(ConfigurableApplicationContext context) throws IOException {
      ShopProperties shop = context.getBean(ShopProperties.class);
      ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
      Map<String, String> before = state(context);
      Map<String, String> formerDocuments = documents;
      Map<String, String> formerSingles = singles;
      Txn change = nextDocuments(0.15);
      Map<String, String> withFiles = stateWithFiles();
      boolean valid = !withFiles.containsKey(REFUSED);
      Map<String, String> expected = valid ? withFiles : before;

      Set<Map.Entry<String, String>> seen = ConcurrentHashMap.newKeySet();
      Set<Map<String, String>> wholes = ConcurrentHashMap.newKeySet();
      Runnable reader =
          () -> {
            seen.addAll(values(context, shop).entrySet());
            wholes.add(shop.state());
          };
      sources.reader = reader;
      long applied = imports.applied();
      whileReading(
          reader,
          () -> {
            store.txn(change);
            Await.until(
                "an outcome", () -> imports.applied() > applied || !imports.problems().isEmpty());
          });
      assertEquals(valid, imports.problems().isEmpty(), () -> imports.problems() + describe());
      assertEquals(expected, state(context), this::describe);
      assertEquals(shop.state(), context.getBean(ShopProperties.class).state());
      wholes.removeIf(it -> before.entrySet().containsAll(it.entrySet()));
      wholes.removeIf(it -> expected.entrySet().containsAll(it.entrySet()));
      assertEquals(Set.of(), wholes, () -> "half-made beans" + describe());
      seen.removeAll(before.entrySet());
      seen.removeAll(expected.entrySet());
      assertEquals(Set.of(), seen, () -> "half-made values" + describe());
      if (!valid) {
        store.txn(replace(formerDocuments, formerSingles));
        Await.until("the former documents", () -> imports.problems().isEmpty());
      }
      return valid;
    }

    private static void whileReading(Runnable reader, Runnable action) {
      AtomicBoolean done = new AtomicBoolean();
      CompletableFuture<Void> reading =
          CompletableFuture.runAsync(
              () -> {
                while (!done.get()) {
                  reader.run();
                  LockSupport.parkNanos(1);
                }
              },
              task -> Thread.ofPlatform().start(task));
      try {
        action.run();
      } finally {
        done.set(true);
      }
      reading.join();
    }

    private Txn nextDocuments(double probability) {
      Map<String, String> nextSingles = new TreeMap<>(singles);
      if (random.nextInt(3) == 0) {
        nextSingles = new TreeMap<>(generator.properties());
      }
      // So each change is one that the application can see.
      nextSingles.put("step", "" + ++step);
      return replace(generator.stored(documents, probability), nextSingles);
    }

    private Txn replace(Map<String, String> nextDocuments, Map<String, String> nextSingles) {
      Map<String, String> former = keys();
      documents = nextDocuments;
      singles = nextSingles;
      Map<String, String> next = keys();
      List<Operation> operations = new ArrayList<>();
      next.forEach((key, value) -> operations.add(Put.of(key, value)));
      former.keySet().removeAll(next.keySet());
      former.keySet().forEach(key -> operations.add(Delete.of(key)));
      return Txn.when().then(operations.toArray(Operation[]::new));
    }

    private Map<String, String> keys() {
      Map<String, String> keys = new HashMap<>();
      documents.forEach((name, text) -> keys.put(prefix + name, text));
      singles.forEach((name, value) -> keys.put(prefix + "shop/" + name, value + "\n"));
      return keys;
    }

    private Map<String, String> stateWithFiles() throws IOException {
      Map<String, String> files = new HashMap<>(documents);
      // Single properties rank like a last part of the highest document with their name.
      String part =
          singles.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
      files.merge("shop.properties", part, (document, last) -> document + "#---\n" + last);
      Path copy = folder.resolve("step" + step);
      write(copy, files);
      try (var context = start("file:" + copy + "/", new MutablePropertySources())) {
        return context == null ? Map.of(REFUSED, "") : state(context);
      }
    }

    /** Returns null if the start fails. */
    private @Nullable ConfigurableApplicationContext start(
        String location, MutablePropertySources own) {
      SpringApplication application = new SpringApplication(Application.class);
      application.setEnvironment(new StandardEnvironment(own) {});
      application.addInitializers(new EarlyStore(store)::register);
      List<String> all = new ArrayList<>(arguments);
      all.add("--where=" + location);
      try {
        return application.run(all.toArray(String[]::new));
      } catch (RuntimeException e) {
        // Boot has logged the cause.
        return null;
      }
    }

    private static Map<String, String> values(
        ConfigurableApplicationContext context, ShopProperties shop) {
      Map<String, String> values = shop.state();
      for (String name : List.of("zone", "alias")) {
        values.put(name, String.valueOf(context.getEnvironment().getProperty(name)));
      }
      return values;
    }

    private static Map<String, String> state(ConfigurableApplicationContext context) {
      ShopProperties shop = context.getBean(ShopProperties.class);
      Map<String, String> state = values(context, shop);
      state.put("link", shop.link());
      state.put("fixed", context.getBean(Fixed.class).toString());
      return state;
    }

    private static void write(Path folder, Map<String, String> files) throws IOException {
      for (Map.Entry<String, String> file : files.entrySet()) {
        Path path = folder.resolve(file.getKey());
        Files.createDirectories(path.getParent());
        Files.writeString(path, file.getValue());
      }
    }

    private String describe() {
      return "\nstep %d of %s with %s\npackaged %s\nstored %s\nsingle %s\n"
          .formatted(step, prefix, arguments, packaged, documents, singles);
    }
  }
}
