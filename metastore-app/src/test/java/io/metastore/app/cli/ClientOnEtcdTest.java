package io.metastore.app.cli;

import io.metastore.testkit.Etcd;
import io.metastore.testkit.Installed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class ClientOnEtcdTest extends ClientClusterContract {
  @Override
  String start(Path folder) throws Exception {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    Etcd etcd = Etcd.start(folder);
    closers.add(etcd::close);
    return etcd.endpoint();
  }
}
