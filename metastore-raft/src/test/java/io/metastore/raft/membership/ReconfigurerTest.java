package io.metastore.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.message.Member;
import io.metastore.core.task.TaskScope;
import io.metastore.raft.Node;
import io.metastore.raft.Nodes;
import io.metastore.raft.options.NodeOptions;
import io.metastore.testkit.Await;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose configuration has a learner that its table lacks. */
final class ReconfigurerTest {
  private final List<String> calls = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStepNeedsAStoreThatHasTheWholeLog(boolean applies, @TempDir Path temp) throws Exception {
    NodeOptions options = Nodes.options(temp.resolve("data"), "memory");
    try (Node node = Nodes.startReady(options);
        TaskScope scope = TaskScope.open("test")) {
      long self = node.consensus().memberId();
      ClusterLog log = log(self, applies);
      var members = new MemberList(Nodes.views(node), log, List::of);
      var checks = new MemberChecks(log, () -> 0, self, options.cluster(), Nodes.TIMEOUT);
      var transfers = new LeaderTransfers(log, Nodes.TIMEOUT);
      scope.fork("reconfigurer", new Reconfigurer(log, self, members, checks, transfers)::run);
      Await.until("a second attempt", () -> Collections.frequency(calls, "allApplied") > 1);
      assertEquals(applies, calls.contains("change"));
    }
  }

  private ClusterLog log(long self, boolean applies) {
    Member voter = Member.newBuilder().setID(self).build();
    Member learner = Member.newBuilder().setID(self + 1).setIsLearner(true).build();
    CompletableFuture<Void> applied =
        applies
            ? CompletableFuture.completedFuture(null)
            : CompletableFuture.failedFuture(new IllegalStateException("the stage has ended"));
    Map<String, Object> answers =
        Map.ofEntries(
            Map.entry(
                "configuration",
                new ClusterLog.Configuration(List.of(voter, learner), false, true)),
            Map.entry("voters", List.of(voter)),
            Map.entry("isLeaderReady", true),
            Map.entry("isUnreachable", false),
            Map.entry("allApplied", applied));
    return (ClusterLog)
        Proxy.newProxyInstance(
            ClusterLog.class.getClassLoader(),
            new Class<?>[] {ClusterLog.class},
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              return answers.get(method.getName());
            });
  }
}
