package io.metastore.client;

import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Contract of the administration on real etcd servers. */
final class EtcdAdministrationIT extends AdministrationContract {
  @TempDir private static Path directory;
  private Optional<Etcd> etcd = Optional.empty();
  private Optional<Metastore> connected = Optional.empty();

  @BeforeAll
  void start() throws IOException {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    etcd = Optional.of(Etcd.start(directory));
    connected = Optional.of(root().connect());
    enableAuthentication();
  }

  @AfterAll
  void stop() {
    connected.ifPresent(Metastore::close);
    etcd.ifPresent(Etcd::close);
  }

  @Override
  Metastore store() {
    return connected.orElseThrow();
  }

  @Override
  RemoteSetup anonymous() {
    return Patient.to(etcd.orElseThrow().endpoint());
  }

  @Override
  Runnable startLearner(URI peerUrl, ClusterMember first) throws IOException {
    Etcd second =
        Etcd.start(
            directory.resolve("second"),
            freeUrl().toString(),
            "--name=second",
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl,
            "--initial-cluster=%s=%s,second=%s"
                .formatted(first.name(), first.peerUrls().getFirst(), peerUrl),
            "--initial-cluster-state=existing");
    return second::close;
  }
}
