package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.app.differential.OurNode;
import io.metastore.app.server.Server;
import io.metastore.core.auth.AuthStore;
import io.metastore.raft.Node;
import io.metastore.raft.options.StartException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The setting {@code initial-root-password-file}, on one member. */
final class InitialRootTest {
  private static final String SETTING = "initial-root-password-file";
  private static final Duration PATIENT = Duration.ofMinutes(2);

  private final Map<String, String> settings = new HashMap<>();
  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void writePassword() throws IOException {
    file = Files.writeString(folder.resolve("password"), "secret\n");
    settings.put("listen-peer-urls", "http://127.0.0.1:" + FreePorts.next());
    settings.put(SETTING, file.toString());
  }

  private OurNode start() throws Exception {
    return OurNode.start(folder, "memory", settings);
  }

  private static Metastore anonymous(OurNode node) {
    return Metastore.remote("http://" + node.endpoint()).connect().withTimeout(PATIENT);
  }

  private static Metastore root(OurNode node) {
    return Metastore.remote("http://" + node.endpoint())
        .asUser("root", "secret")
        .connect()
        .withTimeout(PATIENT);
  }

  private static int status(OurNode node, String path) {
    try {
      return TestServer.http(node.port(), "GET", path).status();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void assertOnlyRootIsServed(OurNode node) {
    try (Metastore anonymous = anonymous(node);
        Metastore root = root(node)) {
      assertEquals(
          ErrorCode.USER_EMPTY,
          assertThrows(RefusedException.class, () -> anonymous.put("a", "b")).code());
      assertEquals(List.of("root"), root.admin().access().users());
      assertEquals(List.of("root"), root.admin().access().rolesOf("root"));
    }
    Await.until("the member is ready", () -> status(node, "/readyz") == 200);
  }

  private static void assertNobodyIsServed(OurNode node) {
    for (String path : AnonymousCalls.paths()) {
      assertEquals(503, AnonymousCalls.status(node.port(), path), path);
    }
    assertEquals(503, status(node, "/readyz"));
    assertEquals(503, status(node, "/health"));
    Await.until("the member is alive", () -> status(node, "/livez") == 200);
  }

  /** Runs the member without the setting. */
  private void before(Consumer<Metastore> use) throws Exception {
    settings.remove(SETTING);
    try (OurNode node = start();
        Metastore store = anonymous(node)) {
      use.accept(store);
    }
    settings.put(SETTING, file.toString());
  }

  @Test
  void newClusterServesOnlyRootAndLogsItsSteps() throws Exception {
    Path audit = folder.resolve("audit.log");
    settings.put("audit-log", audit.toString());

    try (OurNode node = start()) {
      assertOnlyRootIsServed(node);
    }

    String lines = Files.readString(audit);
    for (String action : List.of("UserAdd", "RoleAdd", "UserGrantRole", "AuthEnable")) {
      assertTrue(lines.contains("\"action\":\"" + action + "\""), lines);
    }
    assertFalse(lines.contains("secret"), lines);
  }

  @Test
  void newMemberWithoutTheFileCreatesNothing() throws Exception {
    Files.delete(file);

    StartException refusal = assertThrows(StartException.class, this::start);

    assertTrue(refusal.toString().contains(file.toString()), refusal::toString);
    assertFalse(Files.exists(folder.resolve("ours")));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  @Tag("long")
  void memberThatEndsBetweenTwoStepsStaysClosedAndContinues(int steps) throws Exception {
    AtomicInteger left = new AtomicInteger(steps);
    settings.put("request-timeout", "300");
    try (OurNode node = OurNode.start(folder, "memory", settings, haltingAfter(left))) {
      Await.until("the steps are done", () -> left.get() < 0);
      assertNobodyIsServed(node);
    }
    settings.remove("request-timeout");

    try (OurNode node = start()) {
      assertOnlyRootIsServed(node);
    }
  }

  /** Starts a member that never proposes more than a number of changes of users. */
  private static Server.NodeStarter haltingAfter(AtomicInteger left) {
    return options -> {
      Node node = Node.start(options);
      AuthStore halting =
          proxy(
              AuthStore.class,
              (self, method, arguments) ->
                  method.getName().equals("change") && left.decrementAndGet() < 0
                      ? new CompletableFuture<>()
                      : method.invoke(node.auth(), arguments));
      return proxy(
          Node.class,
          (self, method, arguments) ->
              method.getName().equals("auth") ? halting : method.invoke(node, arguments));
    };
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  @Tag("long")
  void whateverSomebodyDidInTheOpenStoreRootGetsThePasswordOfTheFile(int steps) throws Exception {
    List<Consumer<AccessControl>> all =
        List.of(
            access -> access.addRole("app"),
            access -> access.addUser("root", "of a stranger"),
            access -> access.grantRole("root", "root"),
            access -> access.deleteUser("root"));
    before(store -> all.subList(0, steps).forEach(step -> step.accept(store.admin().access())));

    try (OurNode node = start()) {
      assertOnlyRootIsServed(node);
    }
  }

  @Test
  @Tag("long")
  void authenticationIsTurnedOffOnlyWithoutTheSetting() throws Exception {
    try (OurNode node = start()) {
      assertOnlyRootIsServed(node);
    }
    Files.delete(file);
    try (OurNode node = start();
        Metastore root = root(node)) {
      String refusal =
          assertThrows(RefusedException.class, root.admin().access()::disable).toString();
      assertTrue(refusal.contains(SETTING), refusal);
    }
    settings.remove(SETTING);
    try (OurNode node = start();
        Metastore root = root(node);
        Metastore anonymous = anonymous(node)) {
      root.admin().access().disable();
      anonymous.put("a", "b");
    }
  }

  @Test
  void newMemberWithAnEmptySettingDoesNotStart() {
    settings.put(SETTING, "");

    StartException refusal = assertThrows(StartException.class, this::start);

    assertTrue(refusal.toString().contains(SETTING + " is empty"), refusal::toString);
  }

  @Test
  @Tag("long")
  void clusterWithoutUsersStaysClosedUntilTheFileAppears() throws Exception {
    before(store -> store.put("kept", "yes"));
    Files.delete(file);
    settings.put("request-timeout", "300");
    try (OurNode node = start()) {
      assertNobodyIsServed(node);

      Files.move(Files.writeString(folder.resolve("new"), "secret"), file);

      Await.until("the member is ready", () -> status(node, "/readyz") == 200);
      try (Metastore root = root(node)) {
        assertEquals("yes", Await.answer("a get", () -> root.get("kept")).get().valueText());
      }
    }
  }
}
