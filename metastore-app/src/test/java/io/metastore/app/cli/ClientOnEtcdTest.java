package io.metastore.app.cli;

import io.metastore.testkit.Etcd;
import io.metastore.testkit.Installed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class ClientOnEtcdTest extends ClientClusterContract {
  private Etcd etcd;

  @Override
  String start(Path folder) throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    etcd = Etcd.start(folder);
    return etcd.endpoint();
  }

  @Override
  void stop() {
    etcd.close();
  }
}
