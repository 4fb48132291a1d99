package example;

import io.metastore.api.Metastore;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Program that runs a {@link Scheduler} whose first worker crashes in the middle of a job. */
public final class SchedulerDemo {
  private SchedulerDemo() {}

  public static void main(String[] arguments) {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Metastore store = Metastore.inMemory().servingClients(anyPort).open();
        ExecutorService workers = Executors.newCachedThreadPool()) {
      Scheduler scheduler = new Scheduler(store);
      scheduler.budgets.put("blue", 10L);
      System.out.println("report accepted: " + scheduler.submit("blue", "report", 7));
      System.out.println("export accepted: " + scheduler.submit("blue", "export", 7));

      try (var candidate = store.election("/leader").join("me", scheduler::lead, () -> {})) {
        Metastore doomed = Metastore.remote(store.endpoints().getFirst().toString()).connect();
        String job = firstJob(workers, new Scheduler(doomed), "first", any -> doomed.close());
        System.out.println("the first worker has crashed during " + job);
        job = firstJob(workers, scheduler, "second", any -> {});
        System.out.println("the second worker has done " + job);
        System.out.println("report accepted: " + scheduler.submit("blue", "report", 7));
        System.out.println("budget left: " + scheduler.budgets.get("blue").orElseThrow());
      } finally {
        workers.shutdownNow();
      }
    }
  }

  /** Starts a worker, and waits until it has run its first job. */
  private static String firstJob(
      ExecutorService workers, Scheduler scheduler, String name, Consumer<String> task) {
    CompletableFuture<String> first = new CompletableFuture<>();
    workers.submit(
        () -> {
          scheduler.work(name, task.andThen(first::complete));
          return null;
        });
    return first.join();
  }
}
