package io.metastore.app.systemd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.error.ErrorCode;
import io.metastore.app.FakeNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceNotifierTest {
  private static final String EXTEND = "EXTEND_TIMEOUT_USEC=60000000\n";

  private final FakeNode node = new FakeNode();
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private final StringBuilder heard = new StringBuilder();
  private boolean deaf;

  private ServiceNotifier notifier(Duration watchdog) {
    return new ServiceNotifier(
        message -> {
          if (deaf) {
            throw new IOException("the queue is full");
          }
          heard.append(message);
        },
        watchdog);
  }

  /** Returns what was sent since the last call, with a report at a time. */
  private String report(ServiceNotifier notifier, int minute) throws InterruptedException {
    notifier.report(Duration.ofMinutes(minute).toNanos());
    String text = heard.toString();
    heard.setLength(0);
    return text;
  }

  @Test
  void startIsExtendedUntilTheMemberServes() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ZERO)) {
      assertEquals(EXTEND + "STATUS=opening the data directory\n", report(notifier, 0));
      assertEquals(EXTEND, report(notifier, 60));
      node.catchUpBy(caughtUp);
      notifier.listening(node);
      assertEquals(EXTEND + "STATUS=catching up with the leader\n", report(notifier, 120));
      caughtUp.complete(null);
      assertEquals("READY=1\nSTATUS=serving as leader\n", report(notifier, 121));
      assertEquals("", report(notifier, 122));
      node.loseLeader();
      assertEquals("STATUS=no leader\n", report(notifier, 124));
      node.stallDisk("the disk\nstalls");
      assertEquals("STATUS=the disk stalls\n", report(notifier, 125));
    }
  }

  @Test
  void aReplicaSaysThatItIsFarBehind() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ZERO)) {
      node.becomeReplica(Duration.ZERO);
      notifier.listening(node);
      assertEquals("READY=1\nSTATUS=serving as replica\n", report(notifier, 0));
      node.becomeReplica(Duration.ofSeconds(9));
      assertEquals("STATUS=far behind the leader\n", report(notifier, 1));
    }
  }

  @Test
  void startWithoutALeaderIsNotExtendedForEver() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ZERO)) {
      report(notifier, 10);
      node.catchUpBy(caughtUp);
      node.loseLeader();
      notifier.listening(node);
      assertEquals(EXTEND + "STATUS=waiting for a majority of the members\n", report(notifier, 14));
      assertEquals("", report(notifier, 15));
    }
  }

  @Test
  void readinessIsSentAgainIfItWasNotTaken() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ZERO)) {
      notifier.listening(node);
      deaf = true;
      assertEquals("", report(notifier, 0));
      deaf = false;
      assertEquals("READY=1\nSTATUS=serving as leader\n", report(notifier, 1));
    }
  }

  @Test
  void memberThatStopsDoesNotBecomeReady() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ZERO)) {
      notifier.stopping();
      notifier.stopping();
      assertEquals("STOPPING=1\nSTATUS=stopping\n", report(notifier, 0));
      notifier.listening(node);
      assertEquals("", report(notifier, 1));
    }
  }

  @Test
  void watchdogIsResetWhileTheStoreAnswers() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ofMillis(30))) {
      node.loseLeader();
      notifier.listening(node);
      assertEquals("READY=1\nSTATUS=no leader\nWATCHDOG=1\n", report(notifier, 0));
      node.store().failWith(ErrorCode.CORRUPT);
      assertEquals("WATCHDOG=1\n", report(notifier, 1));
    }
  }

  @Test
  void watchdogIsNotResetWhileTheStoreHangs() throws Exception {
    try (ServiceNotifier notifier = notifier(Duration.ofMillis(30))) {
      notifier.listening(node);
      node.store().hold();
      assertEquals("READY=1\nSTATUS=serving as leader\n", report(notifier, 0));
    }
  }

  @ParameterizedTest
  @CsvSource({"2000000,,2000", "2000000,own,2000", "2000000,0,0", "0,,0", "soon,,0", "-1,,0"})
  void watchdogIsForThisProcessOnly(String micros, String process, long millis) {
    Map<String, String> environment = new HashMap<>(Map.of("WATCHDOG_USEC", micros));
    if (process != null) {
      String own = Long.toString(ProcessHandle.current().pid());
      environment.put("WATCHDOG_PID", process.replace("own", own));
    }
    assertEquals(Duration.ofMillis(millis), ServiceNotifier.watchdog(environment));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void socketThatCannotBeUsedIsAFailureWithAReason(@TempDir Path folder) throws Exception {
    NotifySocket absent = NotifySocket.of(folder.resolve("absent").toString());
    assertEquals(
        "sendto failed with errno 2",
        assertThrows(IOException.class, () -> absent.send("READY=1")).getMessage());
    assertThrows(IOException.class, () -> NotifySocket.of("/" + "x".repeat(108)));
  }
}
