package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.Keys;
import io.metastore.api.Lease;
import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.RemoteSetup;
import io.metastore.api.Watch;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests of a client whose cluster of three members loses and regains one. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClientClusterIT {
  @TempDir private Path directory;
  private final Map<String, URI> peers = new TreeMap<>();
  private final Map<String, Integer> clientPorts = new HashMap<>();
  private final Map<String, Metastore> members = new HashMap<>();

  @BeforeEach
  void start() throws Exception {
    for (String name : new String[] {"m1", "m2", "m3"}) {
      peers.put(name, URI.create("http://127.0.0.1:" + FreePorts.next()));
      clientPorts.put(name, FreePorts.next());
    }
    peers.keySet().forEach(this::open);
  }

  @AfterEach
  void stop() {
    members.values().forEach(Metastore::close);
  }

  private void open(String name) {
    members.put(
        name,
        Metastore.embedded(directory.resolve(name))
            .withStorage("memory")
            .asMember(name, peers, "test")
            .servingClients(
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), clientPorts.getOrDefault(name, 0)))
            .open());
  }

  private Metastore member(String name) {
    return Objects.requireNonNull(members.get(name), name);
  }

  private RemoteSetup allMembers() {
    return Metastore.remote(
        members.values().stream()
            .flatMap(member -> member.endpoints().stream())
            .map(URI::toString)
            .toArray(String[]::new));
  }

  /** Repeats a put until it is acknowledged; a second execution does no harm here. */
  private static void putUntilAcknowledged(Metastore store, String key, String value) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(180);
    while (true) {
      try {
        store.put(key, value);
        return;
      } catch (UnavailableException | UnknownOutcomeException e) {
        assertTrue(System.nanoTime() < deadline, e.getMessage());
      }
    }
  }

  @Test
  void membersAgreeAndClientSurvivesTheirLoss() {
    putUntilAcknowledged(member("m1"), "/a", "1");
    for (String name : new String[] {"m2", "m3"}) {
      assertEquals("1", Await.answer(name, () -> member(name).get("/a")).orElseThrow().valueText());
    }
    try (Metastore client = allMembers().connect();
        Watch watch = client.watch(WatchOptions.of(Keys.prefix("/w/")).from(1))) {
      putUntilAcknowledged(client, "/w/0", "");
      assertEquals("/w/0", watch.next().key().utf8());
      member("m2").close();
      putUntilAcknowledged(client, "/w/1", "");
      Range all = Range.of(Keys.prefix("/w/"));
      assertEquals(2, Await.answer("both keys", () -> client.range(all)).count());
      open("m2");
      putUntilAcknowledged(member("m2"), "/w/2", "");
      for (int i = 1; i <= 2; i++) {
        String key = watch.next().key().utf8();
        // A repeated put may have been executed twice.
        while (key.equals("/w/" + (i - 1))) {
          key = watch.next().key().utf8();
        }
        assertEquals("/w/" + i, key);
      }
    }
  }

  @Test
  void clientWithAUserSurvivesTheLossOfItsMember() {
    putUntilAcknowledged(member("m1"), "/a", "1");
    AccessControl access = member("m1").withTimeout(Duration.ofMinutes(1)).admin().access();
    Await.answer(
        "authentication is on",
        () -> {
          if (access.users().isEmpty()) {
            access.addUser("root", "secret");
          }
          access.grantRole("root", "root");
          access.enable();
          return true;
        });
    try (Metastore client = allMembers().asUser("root", "secret").connect();
        Lease lease = Await.answer("a lease", () -> client.lease(Duration.ofHours(1)));
        Watch watch = client.watch(WatchOptions.of(Keys.one("/a")).from(1))) {
      long first = watch.next().revision();
      long own = Await.answer("a status", client::status).member().id();
      members.values().stream()
          .filter(member -> member.status().member().id() == own)
          .findAny()
          .orElseThrow()
          .close();
      assertTrue(Await.answer("a renewal", () -> client.renewLease(lease.id())).isPresent());
      putUntilAcknowledged(client, "/a", "2");
      assertEquals(first + 1, watch.next().revision());
    }
  }
}
