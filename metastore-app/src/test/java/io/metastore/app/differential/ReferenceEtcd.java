package io.metastore.app.differential;

import io.metastore.app.Programs;
import io.metastore.support.Etcd;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The etcd with which the tests of this package compare MetaStore. */
final class ReferenceEtcd {
  private static final Path UNPACKED = Programs.CHECKOUT.resolve("target/etcd/usr/bin/etcd");

  /** The property {@code metastore.etcd}, or else that of .ci/install, or else the machine's. */
  static final Path EXECUTABLE =
      System.getProperty("metastore.etcd") == null && Files.isExecutable(UNPACKED)
          ? UNPACKED
          : Etcd.EXECUTABLE;

  private ReferenceEtcd() {}

  /** Starts a server with its data and log in a folder. */
  static Etcd start(Path folder) throws IOException {
    return Etcd.startProgram(EXECUTABLE, folder, "http://127.0.0.1:" + FreePorts.next());
  }
}
