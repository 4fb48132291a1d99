package io.metastore.vertx;

import static io.metastore.vertx.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.ConnectOptions;
import io.metastore.api.Metastore;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.junit.TestCertificates;
import io.metastore.junit.TestStore;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.shareddata.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manager that Vert.x finds by itself, and its properties. */
@Tag("examples")
final class SettingsIT {
  private static final String PREFIX = "vertx.metastore.";

  @TempDir private Path folder;

  @AfterEach
  void clearProperties() {
    System.getProperties().keySet().removeIf(name -> name.toString().startsWith(PREFIX));
  }

  /** Returns properties from settings of the form {@code name=value}. */
  private static Properties properties(String... settings) {
    Properties properties = new Properties();
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      properties.setProperty(PREFIX + parts[0], parts[1]);
    }
    return properties;
  }

  private static Vertx start(String... settings) {
    System.getProperties().putAll(properties(settings));
    VertxOptions options = new VertxOptions();
    options.getEventBusOptions().setHost("127.0.0.1");
    return await(Vertx.clusteredVertx(options));
  }

  private static Vertx start(MetastoreClusterManager manager, String... settings) {
    System.getProperties().putAll(properties(settings));
    VertxOptions options = new VertxOptions();
    options.getEventBusOptions().setHost("127.0.0.1");
    return await(Vertx.builder().with(options).withClusterManager(manager).buildClustered());
  }

  private static long incrementAndClose(Vertx vertx) {
    try {
      return await(vertx.sharedData().getCounter("starts").compose(Counter::incrementAndGet));
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void embeddedStoreOfAFileKeepsItsDataAndSystemPropertiesWin() throws IOException {
    Path file = folder.resolve("settings.properties");
    Files.writeString(file, PREFIX + "directory=" + folder + "/data\n" + PREFIX + "namespace=/a");

    assertEquals(1, incrementAndClose(start("config=" + file)));
    assertEquals(2, incrementAndClose(start()));
    assertEquals(1, incrementAndClose(start("namespace=/b")));
  }

  @Test
  void furtherInstanceJoinsAnEmbeddedClusterWithTls() {
    try (TestStore source = TestStore.openWithTls(1, "memory")) {
      TestCertificates files = source.certificates().orElseThrow();
      System.getProperties()
          .putAll(
              properties(
                  "tls.certificate=" + files.authority().resolveSibling("member.crt"),
                  "tls.key=" + files.authority().resolveSibling("member.key"),
                  "tls.authorities=" + files.authority()));
      assertEquals(1, incrementAndClose(start("endpoints=" + source.endpoint())));

      String first = "https://127.0.0.1:" + FreePorts.next();
      Vertx founder =
          start("endpoints=", "directory=" + folder.resolve("a"), "name=a", "members=a=" + first);
      String second = "peer-url=https://127.0.0.1:" + FreePorts.next();
      Vertx joiner =
          start("members=", "directory=" + folder.resolve("b"), "name=b", "join=" + first, second);
      await(founder.eventBus().consumer("ping", message -> message.reply("pong")).completion());
      assertEquals("pong", await(joiner.eventBus().request("ping", "")).body());
      await(joiner.close().eventually(founder::close));
    }
  }

  @Test
  void instancesReplaceEachOtherAndStopTogether() {
    String addresses = "127.0.0.1:" + FreePorts.next() + ",127.0.0.1:" + FreePorts.next();
    Vertx first =
        start(
            "directory=" + folder.resolve("a"),
            "namespace=/shop",
            "auto-cluster.token=shop",
            "auto-cluster.founders=1",
            "auto-cluster.addresses=" + addresses);
    Vertx second = start("directory=" + folder.resolve("b"));
    assertEquals("127.0.0.1", ((VertxInternal) second).clusterManager().clusterHost());
    assertEquals(1, incrementAndClose(first));
    Vertx third = start("directory=" + folder.resolve("c"));
    assertEquals(1, await(third.sharedData().getCounter("starts").compose(Counter::get)));
    await(Future.all(second.close(), third.close()));
  }

  @Test
  void oneSettingLetsAnInstanceRunAlone() {
    Vertx alone =
        start(
            "directory=" + folder,
            "auto-cluster.addresses=127.0.0.1:1",
            "tls.key=missing",
            "auto-cluster.enabled=false");
    assertEquals(1, incrementAndClose(alone));
  }

  @Test
  void userLogsIn() {
    try (TestStore test = TestStore.open(1, "memory")) {
      var access = test.members().getFirst().store().admin().access();
      access.addUser("root", "secret");
      access.addRole("root");
      access.grantRole("root", "root");
      access.enable();
      Properties settings =
          properties("endpoints=" + test.endpoint(), "username=root", "password=secret");
      try (Metastore store =
          new ClusterSettings(settings).open(same -> same, same -> same).whole()) {
        assertFalse(Await.answer("a read", () -> store.get("key")).isPresent());
      }

      var manager =
          new MetastoreClusterManager()
              .setRemoteCustomizer(
                  setup -> setup.withCredentials(() -> new ConnectOptions.User("root", "secret")));
      assertEquals(1, incrementAndClose(start(manager, "endpoints=" + test.endpoint())));
    }
  }

  @Test
  void programAdjustsAndUsesTheStore() {
    var manager =
        new MetastoreClusterManager().setEmbeddedCustomizer(setup -> setup.withKeyLimit(200));
    assertThrows(IllegalStateException.class, manager::store);
    Vertx vertx = start(manager, "directory=" + folder);
    try {
      manager.store().put("k".repeat(200), "");
      assertThrows(RefusedException.class, () -> manager.store().put("k".repeat(201), ""));
      assertThrows(IllegalStateException.class, () -> manager.setEmbeddedCustomizer(same -> same));
    } finally {
      await(vertx.close());
    }
    assertThrows(IllegalStateException.class, manager::store);
  }

  @Test
  void startFailsIfTheStoreDoesNotAnswerInTime() {
    String nobody = "endpoints=http://127.0.0.1:" + FreePorts.next();
    Throwable failure =
        assertThrows(CompletionException.class, () -> start(nobody, "join-timeout-seconds=1"));
    assertTrue(failure.getCause() instanceof MetastoreException, failure::toString);
  }

  @Test
  void instanceWithoutAClusterNeedsNoSettings() {
    assertEquals(1, incrementAndClose(Vertx.vertx()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          storage=                                             | endpoints or vertx.metastore.directory must
          endpoint=x                                           | endpoint is unknown
          endpoints=db:2379                                    | endpoints needs URLs
          endpoints=http://127.0.0.1:1 directory=d             | directory cannot be set together
          endpoints=http://127.0.0.1:1 username=me             | password is not set
          directory=d ttl-seconds=0                            | ttl-seconds must be a positive number
          directory=d name=a                                   | members is not set
          directory=d name=a members=http://127.0.0.1:1        | members must have each member once
          directory=d name=b members=a=http://127.0.0.1:1      | name is not in
          directory=d name=a join=http://127.0.0.1:1           | peer-url is not set
          directory=d archive.every-seconds=5                  | archive.target is not set
          directory=d archive.target=s3:b                      | archive.target is wrong
          directory=d archive.target=b archive.daily-at=3      | archive.daily-at is wrong
          directory=d snapshots.target=b snapshots.keep=0      | snapshots.keep is wrong
          directory=d archive.target=b archive.daily-at=03:00 archive.every-seconds=5 | archive.daily-at cannot be set together
          endpoints=http://127.0.0.1:1 archive.target=b        | archive.target cannot be set together
          directory=d auto-cluster.enabled=no                  | auto-cluster.enabled must be true or false
          directory=d auto-cluster.voters=3                    | auto-cluster.token is not set
          directory=d auto-cluster.token=t                     | auto-cluster.addresses is not set
          directory=d auto-cluster.token=t name=a              | name cannot be set together
          endpoints=http://127.0.0.1:1 auto-cluster.token=t    | auto-cluster.token cannot be set together
          directory=d auto-cluster.token=t auto-cluster.addresses=127.0.0.1 | auto-cluster.addresses is wrong
          directory=d auto-cluster.token=t auto-cluster.addresses=127.0.0.1:1 auto-cluster.voters=x | auto-cluster.voters must be a whole
          """)
  void wrongSettingIsNamed(String settings, String message) {
    Throwable failure =
        assertThrows(CompletionException.class, () -> start(settings.split(" ", -1))).getCause();
    assertTrue(String.valueOf(failure).contains(": " + PREFIX + message), () -> "" + failure);
  }
}
