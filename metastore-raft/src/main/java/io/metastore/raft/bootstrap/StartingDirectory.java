package io.metastore.raft.bootstrap;

import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.directory.NodeStorage;
import io.metastore.raft.format.FormatMigration;
import io.metastore.raft.join.MemberIdentity;
import io.metastore.raft.options.NodeOptions;
import io.metastore.raft.options.StartException;
import io.metastore.raft.transport.LocalPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Prepares and opens the directory of a starting member. Stateless. */
public final class StartingDirectory {
  private StartingDirectory() {}

  /**
   * Opens the data directory.
   *
   * @param unidentified end of connections for a node that may not know its cluster yet
   * @param closing gets the step that closes the directory
   */
  public static DataDirectory open(
      NodeOptions options,
      DataDirectory.Identity identity,
      LocalPeer unidentified,
      BiConsumer<String, AutoCloseable> closing)
      throws StartException {
    MemberIdentity.requireRole(options, identity);
    DataDirectory directory =
        DataDirectory.open(options.member().dataDirectory(), options.member().log(), identity);
    closing.accept("data directory", directory);
    directory.identity().founders().forEach(unidentified.routes()::addMember);
    return directory;
  }

  /** Prepares the directory of a member with a fixed list. Returns its identity, if it has one. */
  public static Optional<DataDirectory.Identity> prepareListed(NodeOptions options)
      throws StartException, InterruptedException {
    MemberIdentity.requireNotOfAnother(options);
    FormatMigration.run(options);
    SoleMember.prepare(options);
    return MemberIdentity.stored(options);
  }

  /** Tries the directory, because a learner that cannot start would keep other nodes out. */
  public static void requireUsable(NodeOptions options, DataDirectory.Identity any)
      throws StartException {
    Path path = options.member().dataDirectory();
    try (DataDirectory trial = DataDirectory.open(path, options.member().log(), any)) {
      trial.abandon();
    } catch (IOException e) {
      throw NodeStorage.refusal(path, e);
    }
  }
}
