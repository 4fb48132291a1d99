package io.metastore.vertx;

import io.metastore.api.Metastore;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.MemoryFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Vert.x's suite on etcd. */
@Tag("nightly")
final class EtcdSuiteIT extends VertxSuite {
  @AutoClose private static Etcd etcd;
  @AutoClose private static Metastore client;

  @BeforeAll
  static void startEtcd(@TempDir(factory = MemoryFolder.class) Path folder) throws IOException {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    etcd = Etcd.start(folder);
    client = Metastore.remote(etcd.endpoint()).connect();
  }

  @Override
  List<Metastore> stores() {
    return List.of(client);
  }
}
