package io.metastore.raft.autopilot;

import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Log of what an instance waits for, which repeats a line only rarely. Belongs to one thread. */
final class WaitLog {
  private static final Logger LOG = LoggerFactory.getLogger(WaitLog.class);

  private static final Duration NEW_LINE_INTERVAL = Duration.ofSeconds(3);
  private static final Duration SAME_LINE_INTERVAL = Duration.ofMinutes(1);

  private final String name;
  private String logged = "";
  private long loggedNanos = System.nanoTime();

  WaitLog(String name) {
    this.name = name;
  }

  void report(String obstacle, Survey found) {
    Duration interval = obstacle.equals(logged) ? SAME_LINE_INTERVAL : NEW_LINE_INTERVAL;
    if (System.nanoTime() - loggedNanos >= interval.toNanos()) {
      logged = obstacle;
      loggedNanos = System.nanoTime();
      LogLine.warn(LOG)
          .addKeyValue("name", name)
          .addKeyValue("because", obstacle)
          .addKeyValue("answering", found.answers().keySet())
          .addKeyValue("unclear", found.unclear())
          .log("this instance waits");
    }
  }
}
