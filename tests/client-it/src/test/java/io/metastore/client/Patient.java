package io.metastore.client;

import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;

/** Options of stores for tests. Only a failing test reaches their request timeout. */
final class Patient {
  /** Longer than pauses of a busy machine, unlike the default. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Patient() {}

  static EmbeddedSetup inMemory() {
    return Metastore.inMemory().withRequestTimeout(TIMEOUT);
  }

  static EmbeddedSetup at(Path directory) {
    return Metastore.embedded(directory).withRequestTimeout(TIMEOUT);
  }

  /** Opens a store in memory that any client of this machine can use. */
  static Metastore openServer() {
    return inMemory()
        .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .open();
  }

  static RemoteSetup to(String url) {
    return Metastore.remote(url).withRequestTimeout(TIMEOUT);
  }

  static Metastore connect(Metastore server) {
    return to(server.endpoints().getFirst().toString()).connect();
  }
}
