package io.metastore.client;

import io.metastore.api.Bootstrap;
import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.testkit.network.FreePorts;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Contract of the administration on an embedded store. */
final class OpenAdministrationIT extends AdministrationContract {
  private Metastore opened;

  /** Opens a member with a port for clients. */
  @SuppressWarnings("AddressSelection") // The certificate is for this address, not for a name.
  static Metastore open(EmbeddedSetup member) {
    return member
        .withRequestTimeout(Patient.TIMEOUT)
        .servingClients(new InetSocketAddress("127.0.0.1", 0))
        .open();
  }

  static EmbeddedSetup founder(String scheme) {
    URI url = URI.create(scheme + "://127.0.0.1:" + FreePorts.next());
    return Metastore.inMemory().asMember("first", Map.of("first", url), "token");
  }

  /** Returns a member that does not ask for its promotion. */
  static EmbeddedSetup learner(URI peerUrl, ClusterMember first) {
    return Metastore.inMemory()
        .asMember("second", Map.of("second", peerUrl), "token")
        .withBootstrap(new Bootstrap.Join(first.peerUrls(), false, false));
  }

  @BeforeAll
  void start() {
    opened = open(founder("http"));
    enableAuthentication();
  }

  @AfterAll
  void stop() {
    opened.close();
  }

  @Override
  Metastore store() {
    return opened;
  }

  @Override
  RemoteSetup anonymous() {
    return Patient.to(opened.endpoints().getFirst().toString());
  }

  @Override
  Runnable startLearner(URI peerUrl, ClusterMember first) {
    return open(learner(peerUrl, first))::close;
  }

  @Override
  boolean isEmbedded() {
    return true;
  }
}
