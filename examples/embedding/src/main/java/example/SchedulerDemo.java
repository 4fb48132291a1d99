package example;

import io.metastore.api.Metastore;
import io.metastore.api.error.RefusedException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Program that runs a {@link Scheduler} whose first worker crashes in the middle of a job. */
public final class SchedulerDemo {
  private SchedulerDemo() {}

  public static void main(String[] arguments) throws InterruptedException {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Metastore store = Metastore.inMemory().servingClients(anyPort).open()) {
      Scheduler scheduler = new Scheduler(store);
      scheduler.budgets.put("blue", 10L);
      System.out.println("report accepted: " + scheduler.submit("blue", "report", 7));
      System.out.println("export accepted: " + scheduler.submit("blue", "export", 7));

      Metastore doomed = Metastore.remote(store.endpoints().getFirst().toString()).connect();
      try {
        new Scheduler(doomed).runNext(job -> doomed.close());
      } catch (RefusedException e) {
        System.out.println("the first worker has crashed: " + e.getMessage());
      }
      System.out.println("the second worker has done " + scheduler.runNext(job -> {}));
      System.out.println("report accepted: " + scheduler.submit("blue", "report", 7));
      System.out.println("budget left: " + scheduler.budgets.get("blue").orElseThrow());
    }
  }
}
