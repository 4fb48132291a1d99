package io.metastore.protocol.typed;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.task.TaskScope;
import io.metastore.protocol.Call;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Tests of the typed administration with prepared responses. */
final class TypedAdministrationTest {
  @Test
  void aReplicaGetsLessTimeForItsStatusThanAVoter() {
    MemberListResponse members =
        MemberListResponse.newBuilder()
            .addMembers(Member.newBuilder().setName("voter"))
            .addMembers(Member.newBuilder().setName("replica").setMetastoreReplica(true))
            .build();
    Map<String, Object> timeouts = new ConcurrentHashMap<>();
    StorePort port =
        (StorePort)
            Proxy.newProxyInstance(
                AdminPort.class.getClassLoader(),
                new Class<?>[] {StorePort.class, AdminPort.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("admin")) {
                    return proxy;
                  }
                  if (arguments[0] instanceof Member asked) {
                    timeouts.put(asked.getName(), arguments[1]);
                    return completedFuture(StatusResponse.getDefaultInstance());
                  }
                  return completedFuture(members);
                });
    try (TaskScope scope = TaskScope.open("test")) {
      BlockingCalls calls = new BlockingCalls(port, Duration.ofMinutes(1), () -> {});
      assertEquals(2, new TypedAdministration(calls, List::of, scope).memberStatuses().size());
    }
    assertEquals(
        Map.of("voter", Duration.ofMinutes(1), "replica", Duration.ofSeconds(7)), timeouts);
  }

  @Test
  void aTimeoutLeavesTheOutcomeOfAFinalizationUnknown() {
    try (TypedMetastore store =
        failing(
            Map.of(Call.UPGRADE_FINALIZE, ErrorCode.TIMEOUT, Call.MEMBERS, ErrorCode.TIMEOUT))) {
      assertThrows(UnknownOutcomeException.class, store.admin()::finalizeUpgrade);
      assertThrows(UnavailableException.class, store.admin()::members);
    }
  }

  @Test
  void aServerWithoutAuthStatusIsAskedByALogin() {
    assertTrue(isEnabled(ErrorCode.AUTH_FAILED));
    assertFalse(isEnabled(ErrorCode.AUTH_NOT_ENABLED));
    assertThrows(UnavailableException.class, () -> isEnabled(ErrorCode.TIMEOUT));
  }

  private static boolean isEnabled(ErrorCode login) {
    try (TypedMetastore store =
        failing(Map.of(Call.AUTH_STATUS, ErrorCode.OTHER, Call.AUTHENTICATE, login))) {
      return store.admin().access().isEnabled();
    }
  }

  /** Returns a store whose other calls get empty responses. */
  private static TypedMetastore failing(Map<Call<?, ?>, ErrorCode> failures) {
    StorePort port =
        (StorePort)
            Proxy.newProxyInstance(
                StorePort.class.getClassLoader(),
                new Class<?>[] {StorePort.class},
                (proxy, method, arguments) -> {
                  Call<?, ?> call = (Call<?, ?>) arguments[0];
                  ErrorCode code = failures.get(call);
                  return code == null
                      ? completedFuture(call.emptyResponse())
                      : CompletableFuture.failedFuture(MetastoreException.of(code));
                });
    return new TypedMetastore(
        port, Duration.ofMinutes(1), List.of(), new CompletableFuture<>(), () -> {});
  }
}
