package io.metastore.app.cli;

import io.metastore.api.file.ShellWords;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.ServerConfig;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.raft.directory.MemberFolder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Check for data that etcd would serve with the settings of a server. Somebody who replaces only
 * the program must not get an empty store, without users, in its place. Stateless.
 */
final class EtcdDataCheck {
  private EtcdDataCheck() {}

  /**
   * Checks the settings of a server.
   *
   * @return a warning if the member has data of its own, and etcd's lies beside or in it
   * @throws ConfigException if the member is new; the message has the command that adopts the data
   */
  static List<String> run(ServerConfig config) throws ConfigException {
    Path ours = config.member().namedDirectory();
    boolean unnamed = config.hasDefaultDataDirectory();
    Path etcd = unnamed ? Path.of(config.member().name() + ".etcd").toAbsolutePath() : ours;
    if (unnamed && !MemberFolder.hasMember(ours) && EtcdAdoption.hasFormerFiles(etcd)) {
      throw new ConfigException(
          "%s holds data that were adopted from etcd, and this member would be empty: add --data-dir"
              .formatted(etcd));
    }
    // etcd lets only its own user look into its directory.
    boolean closed = unnamed && Files.isDirectory(etcd) && !Files.isExecutable(etcd);
    if (!closed && !EtcdDirectory.isOne(etcd)) {
      return List.of();
    }
    if (MemberFolder.hasMember(ours)) {
      return unnamed
          ? List.of(
              ("%s holds data of etcd, which is not served: this member has its own in %s. To"
                      + " adopt it, run metastore snapshot restore %s --data-dir=<new directory>;"
                      + " if you have done that already, move etcd's directory away")
                  .formatted(etcd, ours, ShellWords.quoted(etcd.toString())))
          : List.of(
              "%s holds data of etcd, which is not served: this member has its own in %s"
                  .formatted(etcd.resolve("member"), ours));
    }
    if (unnamed) {
      throw new ConfigException(
          ("%s holds the data of etcd, and this member would be empty. To begin empty, add"
                  + " --data-dir=%s. To adopt the data, stop etcd and run: %s")
              .formatted(etcd, ShellWords.quoted(ours.toString()), restore(config, etcd, ours)));
    }
    // Inside, because the directory may be the only one that this user can write, or a volume.
    Path inside = etcd.resolve("metastore");
    throw new ConfigException(
        ("%s: holds the data of etcd, which a member cannot use in place: start with"
                + " --data-dir=%s after you have converted the data with: %s")
            .formatted(
                config.spelled("data-dir"),
                ShellWords.quoted(inside.toString()),
                restore(config, etcd, inside)));
  }

  /** Returns the command that makes this member from etcd's directory. */
  private static String restore(ServerConfig config, Path etcd, Path target) {
    List<String> members = new ArrayList<>();
    new TreeMap<>(config.cluster().initialCluster())
        .forEach((name, urls) -> urls.forEach(url -> members.add(name + "=" + url)));
    List<String> words = new ArrayList<>(List.of("metastore", "snapshot", "restore"));
    words.add(etcd.toString());
    words.add("--data-dir=" + target);
    words.add("--name=" + config.member().name());
    words.add("--initial-cluster=" + String.join(",", members));
    words.add("--initial-cluster-token=" + config.cluster().token());
    words.add(
        config.member().advertisePeerUrls().stream()
            .map(URI::toString)
            .collect(Collectors.joining(",", "--initial-advertise-peer-urls=", "")));
    words.add("--storage=" + config.engine().name());
    config
        .engine()
        .log()
        .directory()
        .ifPresent(wal -> words.addAll(List.of("--etcd-wal-dir=" + wal, "--wal-dir=" + wal)));
    return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
  }
}
