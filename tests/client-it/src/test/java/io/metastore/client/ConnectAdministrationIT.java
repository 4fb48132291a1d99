package io.metastore.client;

import static io.metastore.client.OpenAdministrationIT.founder;
import static io.metastore.client.OpenAdministrationIT.learner;
import static io.metastore.client.OpenAdministrationIT.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Administration;
import io.metastore.api.ClusterMember;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contract of the administration on our servers, with TLS and client certificates. */
final class ConnectAdministrationIT extends AdministrationContract {
  private TlsSource tls;
  private Metastore server;
  private Metastore connected;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    Certificate own = Certificate.make(folder, "everybody");
    tls = TlsSource.ofPem(own.certificate(), own.key(), own.certificate());
    server = open(founder("https").withTls(tls));
    connected = root().connect();
    enableAuthentication();
  }

  @AfterAll
  void stop() {
    connected.close();
    server.close();
  }

  @Override
  Metastore store() {
    return connected;
  }

  @Override
  RemoteSetup anonymous() {
    return Patient.to(server.endpoints().getFirst().toString()).withTls(tls);
  }

  @Override
  Runnable startLearner(URI peerUrl, ClusterMember first) {
    return open(learner(peerUrl, first).withTls(tls))::close;
  }

  @Test
  void finalizationNamesASilentMemberAndMetricsAreRefused() {
    Administration admin = connected.admin();
    assertEquals(server.admin().clusterVersion(), admin.finalizeUpgrade());
    long silent = admin.addLearner(List.of(freeUrl())).id();
    try {
      String refusal = assertThrows(RefusedException.class, admin::finalizeUpgrade).toString();
      assertTrue(refusal.contains("no answer from " + Long.toHexString(silent)), refusal);
    } finally {
      admin.removeMember(silent);
    }
    assertFails(ErrorCode.NOT_CAPABLE, admin::metrics);
  }
}
