package example;

import io.metastore.api.Administration;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Program that grows a cluster and restores it. The arguments are a new folder and two URLs. */
public final class Cluster {
  private Cluster() {}

  public static void main(String[] arguments) throws Exception {
    Path folder = Files.createDirectory(Path.of(arguments[0]));
    Path snapshot = folder.resolve("snapshot");
    URI first = URI.create(arguments[1]);
    URI second = URI.create(arguments[2]);

    try (Metastore a = member(folder, "a", first).open();
        Metastore b = member(folder, "b", second).joining(first).open()) {
      a.put("/greeting", "hello");
      Administration admin = b.admin();
      while (admin.members().stream().anyMatch(ClusterMember::learner)) {
        Thread.sleep(100);
      }
      System.out.println(admin.members().size() + " voters");

      CountDownLatch leading = new CountDownLatch(1);
      admin.onLeaderChange(
          change -> {
            if (change.local()) {
              leading.countDown();
            }
          });
      admin.moveLeader(b.status().member().id());
      leading.await();
      System.out.println("b leads");

      admin.access().addUserWithoutPassword("app");
      admin.saveSnapshot(snapshot);
    }

    EmbeddedSetup copy = Metastore.embedded(folder.resolve("copy")).keepingAllHistory();
    copy.restoreSnapshot(snapshot);
    try (Metastore restored = copy.open()) {
      System.out.println("users " + restored.admin().access().users());
      restored
          .async()
          .get("/greeting")
          .thenAccept(entry -> System.out.println(entry.orElseThrow().valueText()))
          .join();
    }
  }

  private static EmbeddedSetup member(Path folder, String name, URI url) {
    return Metastore.embedded(folder.resolve(name))
        .asMember(name, url, "my-cluster")
        .withRequestTimeout(Duration.ofSeconds(30));
  }
}
