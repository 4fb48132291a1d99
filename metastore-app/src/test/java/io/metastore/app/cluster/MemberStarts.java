package io.metastore.app.cluster;

import io.metastore.app.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Members whose JVM is starting: they run, and have logged nothing yet. Clients call less often
 * meanwhile, because a steady load takes the processors and makes a start several times as long.
 * From a member's first line on, it meets the full load. Thread-safe.
 */
final class MemberStarts {
  private static final long LOOK_MILLIS = 50;
  private static final int LOOKS_MAX = 10;

  private final Set<ServerProcess> starting = ConcurrentHashMap.newKeySet();

  /** Adds a member that was just launched. */
  void add(ServerProcess member) {
    starting.add(member);
  }

  /** Waits while a member starts, but for half a second at most. */
  void giveWay() throws InterruptedException {
    for (int looks = 0; looks < LOOKS_MAX; looks++) {
      starting.removeIf(MemberStarts::isOver);
      if (starting.isEmpty()) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }

  private static boolean isOver(ServerProcess member) {
    try {
      return !member.isAlive() || !member.errors().isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
