package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.AccessControl;
import io.metastore.api.ConnectOptions;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.api.provider.RemoteProvider;
import io.metastore.core.tls.TrialCertificates;
import io.metastore.raft.embedded.NodeProvider;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plain and relocated members in one cluster with TLS, and on each other's directories. */
final class MixedClusterIT {
  private static final List<String> NAMES = List.of("a", "b", "c");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  private final Map<String, URI> peers = new TreeMap<>();
  private final List<Metastore> members = new ArrayList<>();

  @AfterEach
  void closeMembers() {
    members.forEach(Metastore::close);
    members.clear();
  }

  @Test
  void relocationChangesNothingOnTheWireOrOnDisk() throws IOException {
    NAMES.forEach(name -> peers.put(name, URI.create("https://127.0.0.1:" + FreePorts.next())));
    TrialCertificates files = TrialCertificates.create(folder, "root");

    openMembers(files, Set.of("a"));
    for (int i = 0; i < members.size(); i++) {
      lead(members.get(i));
      for (Metastore member : members) {
        String key = "/" + i + "/" + members.indexOf(member);
        Await.answer("a put", () -> member.put(key, key));
      }
    }
    closeMembers();

    openMembers(files, Set.of("b", "c"));
    for (Metastore member : members) {
      try (Metastore client = relocatedClient(member, files)) {
        for (String key : List.of("/0/1", "/1/0", "/2/2")) {
          assertEquals(key, Await.answer("a get", () -> client.get(key)).orElseThrow().valueText());
        }
        assertEquals(3, Await.answer("the members", client.admin()::members).size());
      }
    }
  }

  @Test
  void grpcTransportIsLeftToThePlainProvider() {
    EmbeddedSetup member = Metastore.inMemory().withPeerTransport("grpc");
    try (Metastore store = member.open()) {
      assertFalse(store.getClass().getName().contains(".shaded."));
    }
  }

  @Test
  void relocatedPortServesHttpAndPasswords() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Metastore opened = Metastore.inMemory().servingClients(any).open();
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Metastore store = opened.withTimeout(TIMEOUT);
      URI url = store.endpoints().getFirst();
      store.put("a", "first\n");
      store.put("a", "second\n");
      for (String path :
          List.of("/version", "/metrics", "/ui/", "/ui/vendor/htm.umd.js", "/diff/a?from=2")) {
        HttpResponse<String> response =
            http.send(HttpRequest.newBuilder(url.resolve(path)).build(), BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), () -> path + ": " + response.body());
      }
      AccessControl access = store.admin().access();
      access.addUser("root", "secret");
      access.addRole("root");
      access.grantRole("root", "root");
      access.enable();
      RemoteSetup root = Metastore.remote(url.toString()).asUser("root", "secret");
      try (Metastore client = root.withRequestTimeout(TIMEOUT).connect()) {
        assertEquals("second\n", client.get("a").orElseThrow().valueText());
      }
    }
  }

  private void openMembers(TrialCertificates files, Set<String> plain) {
    TlsSource tls =
        TlsSource.ofPem(files.member().certificate(), files.member().key(), files.authority());
    for (String name : NAMES) {
      EmbeddedSetup options =
          Metastore.embedded(folder.resolve(name))
              .withStorage(name.equals("c") ? "memory" : "rocksdb")
              .asMember(name, peers, "mixed")
              .withTls(tls)
              .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Metastore member = plain.contains(name) ? new NodeProvider().open(options) : options.open();
      members.add(member);
      assertEquals(!plain.contains(name), member.getClass().getName().contains(".shaded."));
    }
  }

  private void lead(Metastore member) {
    long id = Await.answer("the status", member::status).member().id();
    Await.answer(
        "the leadership",
        () -> {
          members.forEach(other -> assertEquals(Optional.empty(), other.failure()));
          member.admin().moveLeader(id);
          return id;
        });
  }

  /** Connects with the classes of metastore-client, and not with those of metastore-embedded. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // Each provider has the same type arguments.
  private static Metastore relocatedClient(Metastore member, TrialCertificates files) {
    RemoteProvider<ConnectOptions, Metastore> relocated =
        ServiceLoader.load(RemoteProvider.class).stream()
            .filter(provider -> provider.type().getName().startsWith("io.metastore.client.shaded."))
            .findFirst()
            .orElseThrow()
            .get();
    return relocated.connect(
        Metastore.remote(member.endpoints().getFirst().toString())
            .withTls(
                TlsSource.ofPem(
                    files.client().certificate(), files.client().key(), files.authority()))
            .withRequestTimeout(TIMEOUT)
            .options());
  }
}
