package io.metastore.raft.maintenance;

import io.metastore.api.blob.BlobFileEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.core.apply.PublishedViews;
import io.metastore.core.member.StoredVersion;
import io.metastore.core.message.VersionRecord;
import io.metastore.core.version.ClusterVersion;
import io.metastore.raft.directory.DataDirectory;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.util.Optional;

/**
 * Guard that keeps a member's release, its store and its directory at one cluster version. The
 * formats of the directory and of the engine follow the version, so that an earlier release refuses
 * them. Stateless.
 */
public final class VersionGuard {
  private VersionGuard() {}

  /** Checks the store of a member that starts. */
  public static void start(PublishedViews views, DataDirectory directory, BlobFileEngine engine)
      throws IOException, StartException {
    VersionRecord stored = views.query(StoredVersion::of);
    Optional<String> misfit = ClusterVersion.misfit(stored);
    if (misfit.isPresent()) {
      throw new StartException("data-dir", directory.path().toString(), misfit.get());
    }
    ClusterVersion version = ClusterVersion.of(stored.getNumber()).orElseThrow();
    directory.raiseFormat(version.directoryFormat(), version.release());
    if (version.number() >= ClusterVersion.V7.number()) {
      engine.allowBlobFiles();
    }
  }

  /** Checks the store after a command or a snapshot may have raised its version. */
  public static void changed(PublishedViews views, DataDirectory directory, BlobFileEngine engine) {
    try {
      start(views, directory, engine);
    } catch (IOException e) {
      throw new StorageException("cannot raise the format of " + directory.path(), e);
    } catch (StartException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }
}
