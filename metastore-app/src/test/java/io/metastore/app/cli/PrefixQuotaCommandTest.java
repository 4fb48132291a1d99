package io.metastore.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.testkit.Await;
import io.metastore.tools.ExitCodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Command {@code metastore quota}, and what other commands say of quotas. */
final class PrefixQuotaCommandTest {
  @TempDir private static Path folder;
  private static OurNode node;

  @BeforeAll
  static void start() throws Exception {
    node = OurNode.start(folder, "memory");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static ClientCall.Ended run(String line, String... more) {
    return new ClientCall(node.endpoint(), folder).run(line, more);
  }

  private static void awaitListed(String flags, String line) {
    Await.until(line, () -> run("quota list" + flags).ok().lines().anyMatch(line::equals));
  }

  @Test
  void aLimitThatIsLeftOutStaysAndNoneRemovesIt() {
    run("put /a/k v").ok();
    run("quota set /a/ --bytes 2GiB --keys 100000").ok();
    awaitListed("", "/a/\t37\t2147483648\t0\t1\t100000\ttrue");
    String table = new ClientCall(node.endpoint(), folder).onTerminal().run("quota list").ok();
    assertTrue(table.matches("(?s).*/a/ +37 B of 2.0 GiB +0 B +1 of 100000 +0 %.*"), table);

    run("quota set /a/ --bytes", "1.5 mb").ok();
    awaitListed("", "/a/\t37\t1572864\t0\t1\t100000\ttrue");
    run("quota set /a/ --bytes none").ok();
    awaitListed(
        " --json",
        "{'prefix':'/a/','bytes':37,'history_bytes':0,'keys':1,'keys_max':100000,'complete':true}"
            .replace('\'', '"'));
    run("quota set /a/ --keys none").failed(ExitCodes.FAILED, "invalid quota");

    run("quota remove /a").failed(ExitCodes.NOT_FOUND, "the prefix /a has no quota");
    run("quota remove /a/").ok();
    assertFalse(run("quota list").ok().contains("/a/"));
  }

  @Test
  void slipsSetNothing() {
    run("quota set --keys 1", "").failed(ExitCodes.USAGE, "the prefix is empty");
    run("quota remove", "").failed(ExitCodes.USAGE, "the prefix is empty");
    run("quota set /slip/").failed(ExitCodes.USAGE, "give --bytes, --keys, or both");
    run("quota set /slip/ --bytes 2").failed(ExitCodes.USAGE, "without a unit it is bytes");
    for (String size : List.of("", "-1", "2,5GiB", "2XB")) {
      run("quota set /slip/ --keys 5 --bytes=" + size).failed(ExitCodes.USAGE, "must be a size");
    }
    for (String keys : List.of("", "0", "-1", "1.5", "9".repeat(19))) {
      run("quota set /slip/ --bytes 1g --keys=" + keys).failed(ExitCodes.USAGE, "must be a number");
    }
    assertFalse(run("quota list").ok().contains("/slip/"));
  }

  @Test
  void statusWarnsBeforeAPutIsRefusedAndStaysHealthy() {
    run("quota set --escaped /b\\x1b/ --bytes 1KiB").ok();
    run("put /b\033/k", "x".repeat(400)).ok();
    assertFalse(run("status").ok().contains("quota"));

    run("put /b\033/k", "x".repeat(400)).ok();

    String status = run("status").ok();
    assertTrue(status.contains("The prefix /b\\x1b/ uses 85 % of its quota of bytes"), status);
    assertTrue(status.contains("50 % of them are history"), status);
    ClientCall.Ended refused = run("put /b\033/k", "x".repeat(400));
    refused.failed(ExitCodes.FAILED, "metastore: quota exceeded: the prefix");
    assertEquals(-1, refused.err().indexOf('\033'));
  }
}
