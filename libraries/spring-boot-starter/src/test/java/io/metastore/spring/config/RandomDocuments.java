package io.metastore.spring.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.context.encrypt.EncryptorFactory;

/** Random documents with the properties of {@link ShopProperties}, by their paths in a folder. */
final class RandomDocuments {
  static final String KEY = "key";

  private static final String CIPHER =
      "{cipher}" + new EncryptorFactory().create(KEY).encrypt("secret");

  private final Random random;

  RandomDocuments(Random random) {
    this.random = random;
  }

  String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Returns the application's own files. The first begins with the given lines of YAML. */
  Map<String, String> packaged(String head) {
    return Map.of(
        "application.yaml",
        head + "spring.profiles.group.prod: [db, eu]\n" + text(".yaml", properties()),
        "application-prod.properties",
        document(".properties", null),
        "shop-eu.yaml",
        document(".yaml", null));
  }

  /** Returns the former documents, of which each is replaced or removed with a probability. */
  Map<String, String> stored(Map<String, String> former, double probability) {
    Map<String, String> documents = new TreeMap<>(former);
    List<String> names = new ArrayList<>(List.of("more/db", "more/db-prod", "more/pool"));
    for (String suffix : List.of("", "-prod", "-db", "-eu", "-test", "-default")) {
      names.addAll(List.of("application" + suffix, "shop" + suffix));
    }
    for (String name : names) {
      boolean imported = name.startsWith("more/");
      for (String ending : imported ? List.of(".yaml") : List.of(".yaml", ".yml", ".properties")) {
        if (random.nextDouble() >= probability) {
          continue;
        }
        documents.remove(name + ending);
        if (random.nextInt(10) < (imported ? 9 : name.contains("-") ? 2 : 4)) {
          String imports =
              imported ? "optional:pool.yaml" : pick("more/db.yaml", "optional:more/pool.yaml");
          documents.put(name + ending, document(ending, random.nextInt(3) == 0 ? imports : null));
        }
      }
    }
    return documents;
  }

  private String document(String ending, @Nullable String imports) {
    List<String> parts = new ArrayList<>();
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      Map<String, String> part = properties();
      if (random.nextInt(3) == 0) {
        part.put("spring.config.activate.on-profile", pick("prod", "!prod", "db & eu", "test|eu"));
      } else if (random.nextInt(8) == 0) {
        part.put("spring.config.activate.on-cloud-platform", pick("kubernetes", "none"));
      }
      if (imports != null && random.nextBoolean()) {
        part.put("spring.config.import", imports);
      }
      parts.add(text(ending, part));
    }
    return String.join(ending.equals(".properties") ? "#---\n" : "---\n", parts);
  }

  private static String text(String ending, Map<String, String> properties) {
    String line = ending.equals(".properties") ? "%s=%s\n" : "%s: '%s'\n";
    return properties.entrySet().stream()
        .map(property -> line.formatted(property.getKey(), property.getValue()))
        .collect(Collectors.joining());
  }

  /** Returns a few properties, of which the first is there so that no part is empty. */
  Map<String, String> properties() {
    Map<String, String> properties = new LinkedHashMap<>(Map.of("zone", word()));
    for (int count = random.nextInt(4); count > 0; count--) {
      add(properties);
    }
    return properties;
  }

  private void add(Map<String, String> to) {
    String key = pick("a", "b", "c");
    switch (random.nextInt(13)) {
      case 0 -> to.put("shop." + pick("title", "default", "url"), value());
      case 1 -> to.put("shop." + pick("max-size", "maxSize", "max_size"), size());
      case 2 -> to.put("shop." + pick("timeout", "limit"), "" + random.nextInt(9));
      case 3, 4 -> list(to, "shop." + pick("hosts", "tags", "paths"), "");
      case 5 -> list(to, "shop.backups", ".host");
      case 6 -> to.put("shop." + pick("prices", "labels") + "." + key, value());
      case 7 -> to.put("shop.servers." + key + "." + pick("host", "user"), value());
      case 8 ->
          to.put("shop." + pick("main", "spare", "login") + "." + pick("host", "user"), value());
      case 9 -> list(to, "shop.routes." + key, "");
      case 10 -> to.put("alias", random.nextBoolean() ? word() : CIPHER);
      case 11 -> to.put("fixed." + pick("host", "user"), value());
      default -> to.put("shop." + pick("hosts", "tags"), pick("", "x,y"));
    }
  }

  private void list(Map<String, String> to, String name, String field) {
    for (int index = 0, size = 1 + random.nextInt(3); index < size; index++) {
      to.put(name + "[" + index + "]" + field, value());
    }
  }

  /** Some sizes are invalid. */
  private String size() {
    return random.nextInt(5) == 0 ? pick("0", "many", "13") : "" + (1 + random.nextInt(9));
  }

  private String value() {
    return switch (random.nextInt(10)) {
      case 0 -> "${zone}";
      case 1 -> "at-${alias:none}";
      case 2 -> CIPHER;
      default -> word();
    };
  }

  private String word() {
    return "w" + random.nextInt(1000);
  }
}
