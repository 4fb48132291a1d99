package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.AccessControl;
import io.metastore.api.ConnectOptions;
import io.metastore.api.ConnectOptions.User;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.testkit.Await;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of a client with a supplier of credentials. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class CredentialsTest {
  @Test
  @Tag("long")
  void callsAndWatchesFollowAPasswordThatTheSupplierLearnsLate() {
    AtomicReference<User> user = new AtomicReference<>();
    try (Metastore server = Patient.openServer();
        Metastore store =
            Patient.to(server.endpoints().getFirst().toString())
                .withCredentials(user::get)
                .connect()) {
      AccessControl access = server.admin().access();
      access.addUser("root", "old");
      access.grantRole("root", "root");
      access.enable();
      assertInstanceOf(
          NullPointerException.class,
          assertThrows(UnavailableException.class, () -> store.put("k", "")).getCause());
      user.set(new User("root", "old"));
      // Repeated, because a call may share a login that has begun before the change.
      long first = Await.answer("the first login", () -> store.put("k", "1")).revision();

      try (Warnings warnings = new Warnings()) {
        access.changePassword("root", "new");
        Watch watch = store.watch(WatchOptions.of(Keys.all()).from(first));
        var _ = warnings.await(ErrorCode.AUTH_FAILED.text());
        assertEquals(
            ErrorCode.AUTH_FAILED,
            assertThrows(RefusedException.class, () -> store.get("k")).code());
        user.set(new User("root", "new"));
        var entry = Await.answer("the next login", () -> store.get("k"));
        assertEquals("1", entry.orElseThrow().valueText());
        assertEquals(first, watch.next().revision());
      }
    }
  }

  @Test
  @Tag("long")
  void connectionAfterAnErrorKnowsAChangedPassword() {
    try (Metastore server = Patient.openServer()) {
      ConnectOptions options =
          ConnectOptions.to(server.endpoints().getFirst().toString()).asUser("root", "old");
      try (ClusterConnection first = new ClusterConnection(options)) {
        first.session().orElseThrow().passwordChanged("root", "new");
        try (ClusterConnection next = new ClusterConnection(options, first)) {
          assertEquals("new", next.session().orElseThrow().user().password());
        }
      }
    }
  }

  @Test
  void supplierIsNeverIgnored() {
    RemoteSetup options = Metastore.remote("http://127.0.0.1:1");
    User user = new User("a", "b");
    RemoteSetup withUser = options.asUser("a", "b");
    assertThrows(IllegalArgumentException.class, () -> withUser.withCredentials(() -> user));
  }
}
