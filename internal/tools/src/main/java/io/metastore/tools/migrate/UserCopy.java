package io.metastore.tools.migrate;

import io.metastore.client.ClusterException;
import io.metastore.client.RemoteCluster;
import io.metastore.core.message.AuthRoleListRequest;
import io.metastore.core.message.AuthStatusRequest;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthUserListRequest;
import io.metastore.protocol.Call;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Copy of later changes of the source's users and roles. Clients can read the mirror, so it must
 * not stay open to those whom the source has shut out. Belongs to one thread.
 */
final class UserCopy {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Each copy takes a whole snapshot, and may use a tenth of the time. */
  private static final int PAUSE_FACTOR = 9;

  private final RemoteCluster source;
  private final RemoteCluster target;
  private final FirstCopy snapshot;
  private long next = System.nanoTime();

  UserCopy(RemoteCluster source, RemoteCluster target, FirstCopy snapshot) {
    this.source = source;
    this.target = target;
    this.snapshot = snapshot;
  }

  /** Copies the changes that decide who may read, if it is time for that. */
  void update() throws IOException, InterruptedException {
    long begin = System.nanoTime();
    if (begin - next < 0) {
      return;
    }
    if (hasAccessChanged()) {
      snapshot.copyUsers();
    }
    long end = System.nanoTime();
    next = end + Math.max(INTERVAL_NANOS, PAUSE_FACTOR * (end - begin));
  }

  /** Copies all changes, for the cut-over. */
  void finish() throws IOException, InterruptedException {
    if (mayDiffer()) {
      snapshot.copyUsers();
    }
  }

  private boolean hasAccessChanged() throws IOException, InterruptedException {
    try {
      AuthStatusResponse theirs = authStatus(source);
      return theirs.getEnabled() && differs(theirs);
    } catch (ClusterException e) {
      return false; // etcd 3.4 does not tell
    }
  }

  private boolean mayDiffer() throws IOException, InterruptedException {
    try {
      return differs(authStatus(source));
    } catch (ClusterException e) {
      // etcd 3.4 does not tell. Without users and roles nothing can have changed.
      return hasUsers(source) || hasUsers(target);
    }
  }

  private boolean differs(AuthStatusResponse theirs) throws IOException, InterruptedException {
    AuthStatusResponse ours = authStatus(target);
    return theirs.getEnabled() != ours.getEnabled()
        || theirs.getAuthRevision() != ours.getAuthRevision();
  }

  private static AuthStatusResponse authStatus(RemoteCluster cluster)
      throws IOException, InterruptedException {
    return cluster.call(Call.AUTH_STATUS, AuthStatusRequest.getDefaultInstance());
  }

  private static boolean hasUsers(RemoteCluster cluster) throws IOException, InterruptedException {
    return cluster.call(Call.USERS, AuthUserListRequest.getDefaultInstance()).getUsersCount() > 0
        || cluster.call(Call.ROLES, AuthRoleListRequest.getDefaultInstance()).getRolesCount() > 0;
  }
}
