package example;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Program with a replica. The arguments are a folder, its own peer URL, and that of a voter. */
public final class LocalCopy {
  private LocalCopy() {}

  public static void main(String[] arguments) {
    try (Metastore store =
        Metastore.embedded(Path.of(arguments[0]))
            .asMember("app-1", URI.create(arguments[1]), "my-cluster")
            .asReplicaOf(URI.create(arguments[2]))
            .withRequestTimeout(Duration.ofSeconds(30))
            .open()) {
      store.put("/greeting", "hello");
      Range local = Range.of("/greeting").serializable();
      System.out.println("the copy has " + store.range(local).entries().getFirst().valueText());
    }
  }
}
