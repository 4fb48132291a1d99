package io.metastore.raft.simulation;

import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.api.storage.StorageOptions;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.raft.OptionVariants;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.MemberIds;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.MemberOptions;
import io.metastore.raft.options.NodeOptions;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Names, addresses and ids of the members. A member that replaces another one has its number, name
 * and address, and a new id.
 */
final class Identities {
  private static final String TOKEN = "simulation";
  private static final List<NodeOptions> OPTIONS =
      IntStream.range(0, Cluster.SIZE).mapToObj(Identities::newOptions).toList();
  private static final long[] FOUNDERS =
      IntStream.range(0, Cluster.SIZE)
          .mapToLong(number -> MemberIds.memberId(List.of(url(number)), TOKEN))
          .toArray();

  private final long[] ids = FOUNDERS.clone();

  static String address(int number) {
    return "m" + number + ":2380";
  }

  static int number(String address) {
    return address.charAt(1) - '0';
  }

  /** Returns the number of the member with an id; negative if it was replaced. */
  int number(long id) {
    return IntStream.range(0, Cluster.SIZE).filter(i -> ids[i] == id).findFirst().orElse(-1);
  }

  static URI url(int number) {
    return URI.create("http://" + address(number));
  }

  static NodeOptions options(int number) {
    return OPTIONS.get(number);
  }

  long id(int number) {
    return ids[number];
  }

  boolean isFounder(int number) {
    return ids[number] == FOUNDERS[number];
  }

  void replace(int number, long id) {
    ids[number] = id;
  }

  DataDirectory.Identity identity(int number) {
    Map<Long, String> founders = new TreeMap<>();
    for (int i = 0; i < Cluster.SIZE && isFounder(number); i++) {
      founders.put(FOUNDERS[i], address(i));
    }
    return new DataDirectory.Identity(1, ids[number], "m" + number, TOKEN, founders, false);
  }

  private static NodeOptions newOptions(int number) {
    Map<String, List<URI>> all = new TreeMap<>();
    IntStream.range(0, Cluster.SIZE).forEach(i -> all.put("m" + i, List.of(url(i))));
    Duration election = Duration.ofNanos(Cluster.ELECTION_NANOS);
    List<URI> urls = List.of(url(number));
    return new NodeOptions(
        MemberOptions.of("m" + number, Path.of("."), new InetSocketAddress(0), urls, urls),
        new EngineOptions(new NoFiles(), Map.of()),
        ClusterOptions.ofNew(all, TOKEN),
        OptionVariants.elections(election.dividedBy(10), election),
        OptionVariants.NO_MAINTENANCE,
        "3.6.0",
        NodeMetrics.NONE);
  }

  /** Provider that only fills its place in the options: members get a {@link SimulatedDisk}. */
  private static final class NoFiles implements StorageEngineProvider {
    @Override
    public String name() {
      return TOKEN;
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      throw new UnsupportedOperationException("no files are simulated");
    }

    @Override
    public void restore(Path checkpoint, Path directory) {
      throw new UnsupportedOperationException("no files are simulated");
    }
  }
}
