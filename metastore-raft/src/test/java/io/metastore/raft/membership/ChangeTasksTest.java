package io.metastore.raft.membership;

import static io.metastore.raft.Nodes.TIMEOUT;
import static io.metastore.raft.Nodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.TaskScope;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ChangeTasksTest {
  private final ChangeTasks calls = new ChangeTasks();
  private final TaskScope scope = TaskScope.open("test");
  private final CompletableFuture<String> step = new CompletableFuture<>();

  @BeforeEach
  void start() {
    calls.start(scope);
  }

  @AfterEach
  void close() {
    scope.close();
  }

  @Test
  void aWaitingRequestHoldsUpNoOtherAndOutlastsTheClose() throws Exception {
    CompletableFuture<String> first = waiting(TIMEOUT);
    assertEquals("second", get(calls.fork(TIMEOUT, deadline -> "second")));
    assertEquals(ErrorCode.TIMEOUT, failure(waiting(Duration.ofMillis(5))));
    calls.close();
    assertEquals(ErrorCode.STOPPED, failure(waiting(TIMEOUT)));
    step.complete("first");
    assertEquals("first", get(first));
  }

  @Test
  void requestsAreBoundedAndEndWithTheScope() {
    List<CompletableFuture<String>> running =
        Stream.generate(() -> waiting(Duration.ofDays(1))).limit(ChangeTasks.RUNNING_MAX).toList();
    assertEquals(ErrorCode.REQUEST_TOO_MANY_REQUESTS, failure(waiting(TIMEOUT)));
    scope.close();
    running.forEach(request -> assertEquals(ErrorCode.TIMEOUT, failure(request)));
    assertEquals(ErrorCode.STOPPED, failure(waiting(TIMEOUT)));
  }

  private CompletableFuture<String> waiting(Duration timeout) {
    return calls.fork(timeout, deadline -> deadline.await(step));
  }

  private static ErrorCode failure(CompletableFuture<?> request) {
    ExecutionException thrown = assertThrows(ExecutionException.class, () -> get(request));
    return assertInstanceOf(MetastoreException.class, thrown.getCause()).code();
  }
}
