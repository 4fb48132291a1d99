package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.Bootstrap;
import io.metastore.api.EmbeddedSetup;
import io.metastore.api.KeyPermission;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.StatusReport;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the administration and of joining, on embedded members and through their ports. */
final class AdministrationIT {
  private final List<Metastore> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(Metastore::close);
  }

  private static URI free() {
    return URI.create("http://127.0.0.1:" + FreePorts.next());
  }

  private Metastore open(EmbeddedSetup member) {
    opened.add(
        member
            .withElections(Duration.ofMillis(50), Duration.ofMillis(500))
            .withRequestTimeout(Duration.ofSeconds(30))
            .open());
    return opened.getLast();
  }

  private static void awaitVoters(Metastore store, int count) {
    Await.until(
        "voters: " + count,
        () ->
            Await.answer("the members", store.admin()::members).stream()
                    .filter(member -> !member.learner())
                    .count()
                == count);
  }

  @Test
  void sameOptionsFoundAClusterAndTakeAnEmptyMemberBackAndOthersJoin() {
    URI first = free();
    Map<String, URI> urls = Map.of("a", first, "b", free(), "c", free());
    Function<String, EmbeddedSetup> same =
        name ->
            Metastore.inMemory()
                .asMember(name, urls, "t")
                .withBootstrap(new Bootstrap.FoundOrJoin());
    Metastore a = open(same.apply("a"));
    open(same.apply("b"));
    Metastore c = open(same.apply("c"));
    Await.answer("a put", () -> a.put("k", "v"));
    c.close();
    Metastore emptied = open(same.apply("c"));
    assertEquals("v", Await.answer("a get", () -> emptied.get("k")).orElseThrow().valueText());

    EmbeddedSetup stranger = Metastore.inMemory().asMember("d", free(), "other").joining(first);
    assertTrue(
        String.valueOf(assertThrows(RefusedException.class, () -> open(stranger)).getMessage())
            .contains("token"));
    EmbeddedSetup namesake = Metastore.inMemory().asMember("b", free(), "t").joining(first);
    assertTrue(
        String.valueOf(assertThrows(RefusedException.class, () -> open(namesake)).getMessage())
            .contains("the name b"));

    Metastore d = open(Metastore.inMemory().asMember("d", free(), "t").joining(first));
    awaitVoters(a, 4);
    assertEquals(
        "v", Await.answer("a get", () -> d.async().get("k").join()).orElseThrow().valueText());
    Await.until(
        "all members answer",
        () ->
            Await.answer("the statuses", a.admin()::memberStatuses).values().stream()
                    .filter(StatusReport.Answered.class::isInstance)
                    .count()
                == 4);
    long id = d.status().member().id();
    CountDownLatch leads = new CountDownLatch(1);
    d.admin()
        .onLeaderChange(
            change -> {
              if (change.local()) {
                leads.countDown();
              }
            });
    // Repeated, because another member may be elected before the listener is told.
    Await.until(
        "the listener is told",
        () ->
            Await.answer(
                "the leadership moves",
                () -> {
                  d.admin().moveLeader(id);
                  return leads.getCount() == 0;
                }));
    Await.answer(
        "the removal",
        () -> {
          if (a.admin().members().stream().anyMatch(member -> member.id() == id)) {
            a.admin().removeMember(id);
          }
          return id;
        });
    awaitVoters(a, 3);
  }

  @Test
  void usersAndSnapshotsWorkEmbeddedAndRemote(@TempDir Path folder) throws Exception {
    Metastore embedded =
        Metastore.inMemory()
            .servingClients(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .withRequestTimeout(Duration.ofSeconds(30))
            .open();
    Metastore remote =
        Metastore.remote(embedded.endpoints().getFirst().toString())
            .connect()
            .withTimeout(Duration.ofSeconds(30));
    opened.addAll(List.of(remote, embedded));
    for (Metastore store : List.of(remote, embedded)) {
      String name = "n" + store.async().put("k", "v").get().revision();
      AccessControl access = store.admin().access();
      access.addUser(name, "secret");
      access.addRole(name);
      access.grantRole(name, name);
      access.grantPermission(name, KeyPermission.read(Keys.prefix("/a/")));
      assertEquals(List.of(name), access.rolesOf(name));
      assertEquals(List.of(KeyPermission.read(Keys.prefix("/a/"))), access.permissionsOf(name));
      assertEquals(List.of(), store.admin().alarms());
      assertTrue(
          store.admin().memberStatuses().firstEntry().getValue() instanceof StatusReport.Answered);
      Path file = folder.resolve(name + ".snapshot");
      store.admin().saveSnapshot(file);
      EmbeddedSetup copy = Patient.inMemory().withDirectory(folder.resolve(name));
      copy.restoreSnapshot(file);
      try (Metastore restored = copy.open()) {
        assertEquals("v", restored.get("k").orElseThrow().valueText());
      }
    }
  }
}
