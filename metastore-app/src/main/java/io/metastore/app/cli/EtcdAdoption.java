package io.metastore.app.cli;

import io.metastore.api.storage.StorageEngineProvider;
import io.metastore.app.config.ConfigException;
import io.metastore.app.config.Dialect;
import io.metastore.app.config.ServerConfig;
import io.metastore.backup.etcd.AdoptionMark;
import io.metastore.backup.etcd.DatabasePlaceholder;
import io.metastore.backup.etcd.EtcdDirectory;
import io.metastore.backup.etcd.RestoredCluster;
import io.metastore.raft.backup.LoadedStore;
import io.metastore.raft.backup.MemberRestore;
import io.metastore.raft.backup.StoppedMember;
import io.metastore.raft.directory.MemberDeletion;
import io.metastore.raft.directory.MemberFolder;
import io.metastore.raft.options.ClusterOptions;
import io.metastore.raft.options.EngineOptions;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a member in a data directory that {@code etcdutl snapshot restore} has filled. All members
 * of such a cluster have the same data, which is not so after etcd has run. A start that is killed
 * leaves an unfinished restore, which the next start repeats. The snapshot may lack writes, so the
 * revision jumps as in every restore, unless the operator has bumped it or keeps it. Stateless.
 */
final class EtcdAdoption {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdAdoption.class);

  private EtcdAdoption() {}

  /**
   * Adopts a server's directory, if it is freshly restored.
   *
   * @return true if the folder {@code member} is known to have no data of etcd that are not served
   * @throws ConfigException if a member's own data would hide a later restore
   */
  static boolean run(ServerConfig config, StorageEngineProvider engine, Dialect dialect)
      throws ConfigException, StartException, IOException {
    Path directory = config.member().namedDirectory();
    Path home = config.member().dataDirectory();
    prepare(config, dialect);
    boolean used = StoppedMember.isOrWasIn(home);
    if (used && isInside(config) && !EtcdDirectory.hasDatabase(directory)) {
      return true;
    }
    if (!EtcdDirectory.isOne(directory)) {
      return false;
    }
    if (used && AdoptionMark.holds(directory)) {
      return true;
    }
    Path wal = EtcdDirectory.wal(directory, config.engine().log().directory().orElse(directory));
    Optional<RestoredCluster> restored = read(wal);
    boolean replaced =
        isInside(config)
            || (MemberDeletion.isWatched(home) && EtcdDirectory.hasDatabase(directory));
    if (used
        && (replaced
            || restored.isPresent()
            || AdoptionMark.exists(directory)
            || hasFormerFiles(directory))) {
      throw new ConfigException(
          ("%s: has a member's data, and other data of etcd in member/snap and member/wal. To start from etcd's data, move"
                  + " everything else out of the directory. To keep the member's data, move the files in those two folders away")
              .formatted(config.spelled("data-dir")));
    }
    if (restored.isEmpty()) {
      return false;
    }
    MemberRestore restore = restore(config, engine, restored.get());
    try (EtcdDirectory etcd = EtcdDirectory.open(directory, wal)) {
      LOG.atInfo()
          .addKeyValue("data-dir", directory)
          .addKeyValue("revision", etcd.contents().header().getRevision())
          .addKeyValue("members", new TreeMap<>(restore.cluster().initialCluster()))
          .log("adopting a restored snapshot of etcd");
      AdoptionMark.write(directory);
      boolean chosen = etcd.isBumped() || config.cluster().recovery().keepsRevision();
      var _ = restore.run(etcd.contents(), chosen ? 0 : MemberRestore.JUMP);
    }
    return true;
  }

  private static boolean isInside(ServerConfig config) {
    return !config.member().dataDirectory().equals(config.member().namedDirectory());
  }

  /** Brings the member's files to their place, and refuses a member that must not start. */
  private static void prepare(ServerConfig config, Dialect dialect)
      throws ConfigException, StartException {
    Path directory = config.member().namedDirectory();
    Path home = config.member().dataDirectory();
    try {
      // Data that this user cannot see would count as missing.
      StoppedMember.requireAccess(directory);
      StoppedMember.requireAccess(home);
      if (!isInside(config) && DatabasePlaceholder.isWithData(directory.resolve("member"))) {
        throw new ConfigException(
            config.spelled("data-dir")
                + ": has one member in the folder member, and another one beside that folder. Move one of them away");
      }
      if (dialect == Dialect.ETCD) {
        if (isInside(config)) {
          MemberFolder.moveIn(directory);
        }
        MemberDeletion.requireNone(directory, home);
      }
    } catch (StartException e) {
      if (e.kind() != StartException.Kind.SETTING) {
        throw e;
      }
      throw new ConfigException(config.spelled("data-dir") + ": " + e.reason());
    }
  }

  /**
   * Leaves a placeholder instead of etcd's database, after an adoption and under the name etcd. The
   * member does not need it, so most failures are only logged.
   *
   * @throws StartException if an earlier release would adopt the same data again
   */
  static void leavePlaceholder(ServerConfig config, Dialect dialect) throws StartException {
    Path directory = config.member().namedDirectory();
    Path home = config.member().dataDirectory();
    boolean wanted =
        dialect == Dialect.ETCD
            || isInside(config)
            || AdoptionMark.exists(directory)
            || hasFormerFiles(directory);
    if (!wanted || !StoppedMember.isIn(home)) {
      return;
    }
    try {
      if (isInside(config)) {
        if (!DatabasePlaceholder.isWithData(home)) {
          MemberFolder.closeAround(directory);
        }
        DatabasePlaceholder.writeWithData(directory);
      } else {
        DatabasePlaceholder.write(directory);
      }
      boolean written = DatabasePlaceholder.isIn(directory) || DatabasePlaceholder.isWithData(home);
      if (written && dialect == Dialect.ETCD && !MemberDeletion.isWatched(home)) {
        MemberDeletion.watch(home);
      }
    } catch (IOException e) {
      if (isInside(config) && EtcdDirectory.hasDatabase(directory)) {
        throw new StartException(
            FileErrors.isDiskFailure(e) ? StartException.Kind.DISK : StartException.Kind.SETTING,
            "data-dir",
            directory.toString(),
            "etcd's files cannot be moved aside: " + FileErrors.describe(e),
            e);
      }
      LOG.atWarn()
          .addKeyValue("because", FileErrors.describe(e))
          .log(
              "no placeholder in member/snap/db; scripts for etcd may find no data there, or old data");
    }
  }

  /** Returns a warning if a runbook for etcd would not find the data of a member. */
  static List<String> warnings(ServerConfig config, Dialect dialect) {
    return dialect == Dialect.ETCD
            && !isInside(config)
            && StoppedMember.isIn(config.member().dataDirectory())
        ? List.of(
            "this member's data are beside the folder member, not in it; copy, move or delete the whole data directory instead")
        : List.of();
  }

  /** Returns true if an adoption has moved etcd's files aside. */
  static boolean hasFormerFiles(Path directory) {
    return Files.exists(directory.resolve(DatabasePlaceholder.FORMER_FILES))
        || Files.exists(directory.resolve("member").resolve(DatabasePlaceholder.FORMER_FILES));
  }

  private static Optional<RestoredCluster> read(Path wal) {
    try {
      return RestoredCluster.read(wal);
    } catch (IOException e) {
      // EtcdDataCheck then refuses a new member.
      LOG.atWarn().addKeyValue("because", FileErrors.describe(e)).log("etcd's WAL cannot be read");
      return Optional.empty();
    }
  }

  /**
   * As in etcd, the restore has chosen the members, and {@code --initial-cluster} does not count.
   */
  private static MemberRestore restore(
      ServerConfig config, StorageEngineProvider engine, RestoredCluster cluster) {
    // A single member is often restored without flags, and so with a name and URL that are not its
    // own.
    boolean alone = cluster.members().size() == 1;
    String name = alone ? config.member().name() : cluster.owner();
    Map<String, List<URI>> members =
        alone ? Map.of(name, config.member().advertisePeerUrls()) : cluster.members();
    return new MemberRestore(
        name,
        config.member().dataDirectory(),
        new EngineOptions(engine, config.engine().settings()),
        // The restore's token is not stored, but etcd's id of the cluster depends on it.
        ClusterOptions.ofNew(members, Long.toHexString(cluster.id())),
        config.engine().log().directory(),
        LoadedStore::findEngine);
  }
}
