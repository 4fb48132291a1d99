package example;

import io.metastore.api.Bootstrap;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.OpenOptions.Member;
import io.metastore.api.Range;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Program with a replica. The arguments are a folder, its own peer URL, and that of a voter. */
public final class LocalCopy {
  private LocalCopy() {}

  public static void main(String[] arguments) {
    Member replica =
        Member.of("app-1", Map.of("app-1", URI.create(arguments[1])), "my-cluster")
            .withBootstrap(Bootstrap.Join.asReplica(List.of(URI.create(arguments[2]))));
    OpenOptions options =
        OpenOptions.at(Path.of(arguments[0]))
            .asMember(replica)
            .withRequestTimeout(Duration.ofSeconds(30));

    try (Metastore store = Metastore.open(options)) {
      store.put("/greeting", "hello");
      Range local = Range.of("/greeting").serializable();
      System.out.println("the copy has " + store.range(local).entries().getFirst().valueText());
    }
  }
}
