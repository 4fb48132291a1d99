package io.metastore.api;

import io.metastore.api.backup.BackupPlan;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Options of an {@link EmbeddedSetup}. They change only before the setup is created. */
final class SetupDraft {
  OpenOptions options;
  @Nullable AutoCluster cluster;
  @Nullable InetSocketAddress peerListen;
  boolean needsPeers;
  boolean defaultHistory;
  List<BackupPlan> backups = List.of();
  @Nullable Duration finalizeAfter;
  // Both are 0 for the default.
  int requestBytesMax;
  int txnOpsMax;

  SetupDraft(OpenOptions options) {
    this.options = options;
  }

  /** Returns a changed copy. */
  SetupDraft edit(Consumer<SetupDraft> change) {
    SetupDraft copy = new SetupDraft(options);
    copy.cluster = cluster;
    copy.peerListen = peerListen;
    copy.needsPeers = needsPeers;
    copy.defaultHistory = defaultHistory;
    copy.backups = backups;
    copy.finalizeAfter = finalizeAfter;
    copy.requestBytesMax = requestBytesMax;
    copy.txnOpsMax = txnOpsMax;
    change.accept(copy);
    copy.reconcile();
    return copy;
  }

  private void reconcile() {
    OpenOptions.Member member = options.member();
    if (cluster != null && (isNamed(member) || !(member.bootstrap() instanceof Bootstrap.Found))) {
      throw new IllegalArgumentException(
          "an AutoCluster chooses its members, but the options name "
              + (isNamed(member) ? member.name() : member.bootstrap()));
    }
    // Applied after each change, because the cluster or the member may be set later.
    InetSocketAddress listen = peerListen;
    if (listen != null && cluster != null) {
      cluster = cluster.withPeerListen(listen);
    } else if (listen != null && isNamed(member)) {
      options = options.asMember(MemberDraft.edit(member, draft -> draft.peerListen = listen));
    }
  }

  private static boolean isNamed(OpenOptions.Member member) {
    return !member.initialCluster().equals(OpenOptions.Member.alone().initialCluster());
  }

  void requireComplete() {
    if (needsPeers && cluster == null && !isNamed(options.member())) {
      throw new IllegalArgumentException(
          "joining, asReplicaOf, withBootstrap and withPeerListen need a member: call asMember");
    }
    if (cluster == null && backups.stream().anyMatch(BackupPlan::restoresLostCluster)) {
      throw new IllegalArgumentException(
          "an archive restores a lost cluster only with automatic membership");
    }
  }

  static int limit(String name, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + " must be from " + min + " to " + max + ": " + value);
    }
    return value;
  }
}
