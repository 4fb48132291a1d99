package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.Bytes;
import io.metastore.api.KeyPermission;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Contract of {@link AccessControl}. Authentication is on before and after each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class AccessControlContract {
  private String rootPassword = "first";

  /** Returns the store under test, which has all rights. */
  abstract Metastore store();

  /** Returns the options of a client without a user. */
  abstract RemoteSetup anonymous();

  final RemoteSetup root() {
    return anonymous().asUser("root", rootPassword);
  }

  /** Turns authentication on, through the store under test. A subclass calls it first. */
  final void enableAuthentication() {
    assertFails(ErrorCode.ROOT_USER_NOT_EXIST, access()::enable);
    access().addUser("root", rootPassword);
    access().grantRole("root", "root");
    access().enable();
  }

  private AccessControl access() {
    return store().admin().access();
  }

  static void assertFails(ErrorCode code, Executable call) {
    MetastoreException failure = assertThrows(MetastoreException.class, call);
    assertEquals(code, failure.code(), failure::toString);
  }

  static void assertNames(String argument, Executable call) {
    String message = assertThrows(IllegalArgumentException.class, call).toString();
    assertTrue(message.contains(argument), message);
  }

  @Test
  void clientWithAUserWorksBeforeAndAfterAuthenticationIsTurnedOn(@TempDir Path folder)
      throws Exception {
    assertTrue(access().isEnabled());
    try (Metastore user = root().connect();
        Metastore nobody = anonymous().connect()) {
      access().disable();
      try {
        assertFalse(access().isEnabled());
        nobody.put("/switch", "off");
        long revision = user.put("/switch", "still off").revision();
        try (Watch watch = user.watch(WatchOptions.of(Keys.one("/switch")).from(revision))) {
          assertEquals(revision, watch.next().revision());
        }
        user.admin().saveSnapshot(folder.resolve("snapshot"));
      } finally {
        access().enable();
      }
      assertThrows(RefusedException.class, () -> nobody.put("/switch", "refused"));
      user.put("/switch", "on");
      assertEquals("on", store().get("/switch").orElseThrow().valueText());
    }
  }

  @Test
  void storeGoesOnAfterItHasChangedItsOwnPassword() {
    try (Metastore former = root().connect()) {
      rootPassword = "zwölf Wörter";
      access().changePassword("root", rootPassword);
      store().put("/password", "changed");
      assertFails(ErrorCode.AUTH_FAILED, () -> former.get("/password"));
    }
    try (Metastore next = root().connect()) {
      assertTrue(next.get("/password").isPresent());
    }
  }

  @Test
  void userHasThePermissionsOfItsRoles() {
    access().addUser("app", "secret");
    access().addUserWithoutPassword("machine");
    access().addRole("writer");
    access().grantRole("app", "writer");
    access().grantPermission("writer", KeyPermission.write(Keys.prefix("/app/")));
    assertEquals(List.of("app", "machine", "root"), access().users());
    assertEquals(List.of("writer"), access().rolesOf("app"));
    assertTrue(access().roles().contains("writer"));
    assertFails(ErrorCode.USER_ALREADY_EXIST, () -> access().addUserWithoutPassword("app"));
    try (Metastore app = anonymous().asUser("app", "secret").connect()) {
      app.put("/app/", "first key");
      assertFails(ErrorCode.PERMISSION_DENIED, () -> app.put("/app0", "first key behind"));
      assertFails(ErrorCode.PERMISSION_DENIED, () -> app.get("/app/"));
      String denied = assertThrows(RefusedException.class, () -> app.put("app/1", "")).toString();
      assertTrue(denied.endsWith("permission denied (a put of the key app/1)"), denied);
      assertFails(ErrorCode.PERMISSION_DENIED, () -> app.admin().access().addRole("mine"));
      access().revokeRole("app", "writer");
      assertFails(ErrorCode.PERMISSION_DENIED, () -> app.put("/app/", "revoked"));
    }
    access().deleteRole("writer");
    access().deleteUser("app");
    assertFails(ErrorCode.ROLE_NOT_FOUND, () -> access().permissionsOf("writer"));
    assertFails(ErrorCode.USER_NOT_FOUND, () -> access().rolesOf("app"));
  }

  @Test
  void transactionNeedsPermissionsOnlyForItsOwnKeys() {
    access().addUser("team", "secret");
    access().addRole("team");
    access().grantRole("team", "team");
    access().grantPermission("team", KeyPermission.readWrite(Keys.prefix("/team/")));
    try (Metastore user = anonymous().asUser("team", "secret").connect()) {
      Metastore team = user.namespace("/team/");
      // In the last round, the listed keys are more than a request has conditions.
      for (int size : List.of(0, 100, 200)) {
        int listed =
            team.transact(
                tx -> {
                  tx.prefetch(List.of("a", "b"));
                  int found = tx.list("").size();
                  for (int id = found; id < found + 100; id++) {
                    tx.put("key" + id, "");
                  }
                  return found;
                });
        assertEquals(size, listed);
      }
      assertFails(ErrorCode.PERMISSION_DENIED, () -> user.transact(tx -> tx.list("/")));
    } finally {
      access().deleteRole("team");
      access().deleteUser("team");
    }
  }

  @Test
  void everyKindOfRangeIsListedAsGrantedAndRevokedAsListed() {
    access().addRole("ranges");
    List<KeyPermission> granted =
        List.of(
            KeyPermission.read(Keys.all()),
            KeyPermission.write(Keys.one("/a")),
            KeyPermission.readWrite(Keys.prefix("/b/")),
            KeyPermission.read(Keys.between("/c", "/e")),
            KeyPermission.read(new Keys.From(Bytes.of("/f"))),
            KeyPermission.write(Keys.prefix(Bytes.copyOf(new byte[] {(byte) 0xff}))));
    access().grantPermission("ranges", KeyPermission.read(Keys.one("/a")));
    granted.reversed().forEach(one -> access().grantPermission("ranges", one));
    assertEquals(granted, access().permissionsOf("ranges"));
    assertFails(
        ErrorCode.PERMISSION_NOT_GRANTED,
        () -> access().revokePermission("ranges", Keys.prefix("/a")));
    granted.forEach(one -> access().revokePermission("ranges", one.keys()));
    assertEquals(List.of(), access().permissionsOf("ranges"));
  }

  @Test
  void badNamesPasswordsAndRangesAreNamed() {
    assertNames("user", () -> access().addUser("", "secret"));
    assertNames("role", () -> access().grantRole("root", ""));
    assertNames("password", () -> access().addUser("nobody", ""));
    assertNames("72 bytes", () -> access().changePassword("root", "ö".repeat(37)));
    for (Keys none : List.of(Keys.one(""), Keys.between("b", "a"), Keys.between("a", "a"))) {
      assertNames("permission", () -> access().grantPermission("root", KeyPermission.read(none)));
    }
  }
}
