package io.metastore.protocol.typed;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.Member;
import io.metastore.core.message.MemberListResponse;
import io.metastore.core.message.StatusResponse;
import io.metastore.core.task.TaskScope;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
    AdminPort port =
        (AdminPort)
            Proxy.newProxyInstance(
                AdminPort.class.getClassLoader(),
                new Class<?>[] {AdminPort.class},
                (proxy, method, arguments) -> {
                  if (arguments[0] instanceof Member asked) {
                    timeouts.put(asked.getName(), arguments[1]);
                    return completedFuture(StatusResponse.getDefaultInstance());
                  }
                  return completedFuture(members);
                });
    try (TaskScope scope = TaskScope.open("test")) {
      AdminCalls calls = new AdminCalls(port, Duration.ofMinutes(1), () -> {});
      assertEquals(2, new TypedAdministration(calls, List::of, scope).memberStatuses().size());
    }
    assertEquals(
        Map.of("voter", Duration.ofMinutes(1), "replica", Duration.ofSeconds(7)), timeouts);
  }
}
