package io.metastore.client;

import io.metastore.api.Metastore;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Contract of the API on a real etcd server: the contract demands only what etcd does. */
@Tag("long")
final class ConnectEtcdTest extends RecipeContract {
  @TempDir private static Path directory;
  private static Optional<Etcd> etcd = Optional.empty();
  private static Optional<Metastore> connected = Optional.empty();

  @BeforeAll
  static void start() throws IOException {
    Installed.require(Etcd.EXECUTABLE, "etcd-server");
    etcd = Optional.of(Etcd.start(directory));
    connected = Optional.of(Patient.to(etcd.get().endpoint()).connect());
  }

  @AfterAll
  static void stop() {
    connected.ifPresent(Metastore::close);
    etcd.ifPresent(Etcd::close);
  }

  @Override
  Metastore store() {
    return connected.orElseThrow();
  }

  @Override
  Metastore openAnother() {
    return Patient.to(etcd.orElseThrow().endpoint()).connect();
  }
}
