package recipes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Measures a work queue whose workers are spread over the members. Each worker offers a new item
 * for each item that it works on, so the queue keeps its length.
 */
final class QueueLoad {
  private static final int LENGTH = 200;

  private static int queues;

  private QueueLoad() {}

  /** Returns the items per second, each with its offer, its take and its acknowledgement. */
  static double rate(List<Member> members, int workers, Duration time) throws Exception {
    String name = "/queue" + queues++;
    Semaphore done = new Semaphore(0);
    Member.Call first = members.getFirst().offer(name, new byte[256]);
    for (int i = 0; i < LENGTH; i++) {
      first.run();
    }
    double rate = 0;
    // A lone worker is at each member in turn, because the leader is faster than a follower.
    int turns = workers == 1 ? members.size() : 1;
    for (int turn = 0; turn < turns; turn++) {
      List<AutoCloseable> running = new ArrayList<>();
      for (int i = 0; i < workers; i++) {
        Member member = members.get((turn + i) % members.size());
        Member.Call offer = member.offer(name, new byte[256]);
        running.add(
            member.worker(
                name,
                () -> {
                  offer.run();
                  done.release();
                }));
      }
      done.drainPermits();
      done.acquire();
      long start = System.nanoTime();
      Thread.sleep(time.dividedBy(turns));
      rate += done.drainPermits() / ((System.nanoTime() - start) / 1e9) / turns;
      for (AutoCloseable worker : running) {
        worker.close();
      }
    }
    return rate;
  }
}
