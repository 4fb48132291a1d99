package io.metastore.spring.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Delete;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Put;
import io.metastore.api.Txn;
import io.metastore.spring.store.EarlyStore;
import io.metastore.spring.store.SetupException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Imports and beans for which Boot's files are no oracle. */
@ExtendWith(OutputCaptureExtension.class)
final class ImportsIT {
  private static final String DOCUMENT = "/config/application.properties";
  private static final Metastore STORE =
      Metastore.inMemory().withRequestTimeout(Duration.ofMinutes(2)).open();

  @ConfigurationProperties("db")
  static class Database {
    private String id = "";
    private String password = "";

    String getId() {
      return id;
    }

    void setId(String id) {
      this.id = id;
    }

    String getPassword() {
      return password;
    }

    void setPassword(String password) {
      this.password = password;
    }
  }

  @EnableConfigurationProperties(Database.class)
  static class Application {}

  @BeforeEach
  void emptyTheStore() {
    STORE.txn(Txn.when().then(Delete.of(Keys.all())));
  }

  @AfterAll
  static void closeTheStore() {
    STORE.close();
  }

  private static ConfigurableApplicationContext start(
      Class<?> source, String imports, String... properties) {
    SpringApplication application = new SpringApplication(source);
    application.addInitializers(new EarlyStore(STORE)::register);
    return application.run(
        Stream.concat(Stream.of("spring.config.import=" + imports), Stream.of(properties))
            .map(property -> "--" + property)
            .toArray(String[]::new));
  }

  private static String refusal(String imports, String... properties) {
    return assertThrows(SetupException.class, () -> start(Application.class, imports, properties))
        .toString();
  }

  private static void change(ConfigurableApplicationContext context, Put... puts) {
    ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
    long before = imports.applied();
    STORE.txn(Txn.when().then(puts));
    Await.until("the change", () -> imports.applied() > before);
  }

  @Test
  void requiredImportMustExistUnlessItIsTheDefaultFolder() {
    STORE.put("/shared/db-default.yaml", "a: 1");
    for (String missing : List.of("metastore:/shared/db.yaml", "metastore:/shraed/")) {
      String message = refusal(missing);
      assertTrue(message.contains("import optional:" + missing), message);
      start(Application.class, "optional:" + missing).close();
    }
    start(Application.class, "metastore:/shraed/", "spring.config.on-not-found=ignore").close();
    start(Application.class, "metastore:,metastore:/shared/").close();
  }

  @Test
  void importsOfStoredDocumentsAreFollowedAndChangeTogether() {
    try (ConfigurableApplicationContext context = start(Application.class, "metastore:")) {
      ImportedConfiguration imports = context.getBean(ImportedConfiguration.class);
      Database database = context.getBean(Database.class);
      String nested = "spring.config.import=metastore:/shared/db.yaml\n";
      STORE.put(DOCUMENT, nested);
      Await.until("a refusal", () -> imports.problems().toString().contains("/shared/db.yaml"));

      change(context, Put.of("/shared/db.yaml", "db.password: first"));
      assertEquals("first", database.getPassword());
      change(
          context,
          Put.of("/shared/db.yaml", "db.password: ${secret}"),
          Put.of(DOCUMENT, nested + "secret=second"));
      assertEquals("second", database.getPassword());

      change(context, Put.of(DOCUMENT, ""));
      assertEquals("", database.getPassword());
      assertEquals(List.of(3L, 1L), List.of(imports.applied(), imports.refused()));
    }
  }

  @Test
  void storeCannotChangeTheProfilesOrWhatIsReadBeforeItOpens(CapturedOutput log) {
    String prod = "spring.profiles.active=prod";
    for (String line : List.of("spring.profiles.group.prod=db", "spring.profiles.include=db")) {
      STORE.put(DOCUMENT, line);
      String message = refusal("metastore:", prod);
      assertTrue(message.contains("from [prod] to [db, prod]"), message);
    }
    STORE.put(DOCUMENT, "spring.profiles.active=dev\nmetastore.enabled=false");
    assertTrue(refusal("metastore:").contains("from [default] to [dev]"));
    try (ConfigurableApplicationContext context = start(Application.class, "metastore:", prod)) {
      assertNull(context.getEnvironment().getProperty("metastore.enabled"));
      assertTrue(log.getAll().contains("cannot set [metastore.enabled]"));
    }
  }

  @Test
  void keysInTheFormOfConsulGetAWarning(CapturedOutput log) {
    STORE.put("config/application/title", "x");
    try (ConfigurableApplicationContext context = start(Application.class, "metastore:")) {
      assertTrue(log.getAll().contains("Name it /config/application/title"));
      change(
          context,
          Put.of("/config/application,prod/title", "x"),
          Put.of("/config/application/data", "title: x"));
      assertTrue(log.getAll().contains("Name it /config/application-prod/title"));
      assertTrue(log.getAll().contains("Store a document as /config/application.yaml"));
    }
  }

  @Test
  void randomValueIsDrawnAgainOnlyWhenItsBeanChanges() {
    STORE.put(DOCUMENT, "db.id=${random.uuid}");
    try (ConfigurableApplicationContext context = start(Application.class, "metastore:")) {
      Database database = context.getBean(Database.class);
      String id = database.getId();
      change(context, Put.of("/config/application/other", "1"));
      assertEquals(id, database.getId());
      change(context, Put.of("/config/application/db.password", "${random.uuid}"));
      assertEquals(id.length(), database.getPassword().length());
      assertNotEquals(id, database.getId());
    }
  }
}
