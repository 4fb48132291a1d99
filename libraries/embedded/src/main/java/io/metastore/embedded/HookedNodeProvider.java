package io.metastore.embedded;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.TlsSource;
import io.metastore.api.hooks.HookedMember;
import io.metastore.api.hooks.HookedMemberProvider;
import io.metastore.core.tls.KeyFiles;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.raft.Node;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.raft.testing.TestHooks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** Provider of members for tests: each is a node in this JVM. */
public final class HookedNodeProvider implements HookedMemberProvider {
  /** Called by the service loader. */
  public HookedNodeProvider() {}

  @Override
  public HookedMember open(EmbeddedSetup setup) {
    NodeProvider.Member member = NodeProvider.openMember(setup);
    return new HookedNode(member.store(), member.node());
  }

  @Override
  public Certificates createCertificates(Path folder, String user) throws IOException {
    TrialCertificates files = TrialCertificates.create(folder, user);
    return new Certificates(
        tls(files.member(), files.authority()), tls(files.client(), files.authority()));
  }

  private static TlsSource.Pem tls(KeyFiles files, Path authority) {
    return new TlsSource.Pem(files.certificate(), files.key(), "", Optional.of(authority));
  }

  private record HookedNode(Metastore store, Node node) implements HookedMember {
    @Override
    public long id() {
      return node.consensus().memberId();
    }

    @Override
    public void skipLeaseTime(Duration time) {
      ((TestHooks) node).skipLeaseTime(time);
    }

    @Override
    public void ignore(Set<Long> members) {
      ((TestHooks) node).ignore(members);
    }
  }
}
