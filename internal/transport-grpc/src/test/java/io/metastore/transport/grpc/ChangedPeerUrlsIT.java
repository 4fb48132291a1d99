package io.metastore.transport.grpc;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.ClusterMember;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.TlsSource;
import io.metastore.api.error.RefusedException;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two embedded members whose peer URLs change. Each write needs both of them. */
@Timeout(300)
final class ChangedPeerUrlsIT {
  private static final List<String> NAMES = List.of("a", "b");
  @TempDir private Path folder;
  private final Map<String, URI> urls = new HashMap<>();
  private final Map<String, Metastore> stores = new HashMap<>();

  @AfterEach
  void close() {
    stores.values().forEach(Metastore::close);
  }

  private EmbeddedSetup member(String name, String transport) {
    return Metastore.inMemory()
        .asMember(name, urls, "test")
        .withPeerTransport(transport)
        .withElections(Duration.ofMillis(40), Duration.ofMillis(300));
  }

  private void restart(EmbeddedSetup member) {
    Optional.ofNullable(stores.remove(member.options().name())).ifPresent(Metastore::close);
    stores.put(
        member.options().name(),
        member.withDirectory(folder.resolve(member.options().name())).open());
  }

  private void assertServeAndAreListed() {
    for (Metastore store : stores.values()) {
      Await.answer("a put", () -> store.put("k", "v"));
      Await.until(
          "the list is true",
          () ->
              Await.answer("the members", store.admin()::members).stream()
                  .collect(Collectors.toMap(ClusterMember::name, one -> one.peerUrls().getFirst()))
                  .equals(urls));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"builtin", "grpc"})
  void theyMoveAndThenSwitchToTlsOneAtATime(String transport) throws Exception {
    TrialCertificates files = TrialCertificates.create(folder.resolve("tls"), "client");
    var tls =
        TlsSource.ofPem(files.member().certificate(), files.member().key(), files.authority());
    NAMES.forEach(name -> urls.put(name, URI.create("http://127.0.0.1:" + FreePorts.next())));
    assertThrows(RefusedException.class, () -> restart(member("a", transport).withTls(tls)));
    NAMES.forEach(name -> restart(member(name, transport)));
    assertServeAndAreListed();

    for (String name : NAMES) {
      urls.put(name, URI.create("http://127.0.0.1:" + FreePorts.next()));
      restart(member(name, transport).withTls(tls));
    }
    assertServeAndAreListed();

    for (String name : NAMES) {
      urls.computeIfPresent(name, (same, url) -> URI.create("https://" + url.getAuthority()));
      restart(member(name, transport).withTls(tls));
      assertServeAndAreListed();
    }
  }
}
