package io.metastore.app.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import io.metastore.app.kubernetes.ObjectWatch.Event;
import io.metastore.app.tls.TlsCluster;
import io.metastore.app.tls.TlsCluster.Member;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real API server of Kubernetes on three members, with mutual TLS. Each test covers config maps,
 * which the API server serves from its cache, and secrets, for which it always asks the store.
 */
final class KubernetesIT {
  private static final List<String> KINDS = List.of("ConfigMap", "Secret");
  private static final List<String> RESOURCES = List.of("configmaps", "secrets");
  private static final int PAGE = 10;

  @TempDir private static Path folder;
  private static final List<AutoCloseable> STARTED = new ArrayList<>();
  private static TlsCluster cluster;
  private static ApiServer server;

  @BeforeAll
  static void start() throws Exception {
    Programs.require("kube-apiserver");
    cluster = new TlsCluster(folder);
    STARTED.add(cluster);
    cluster.start();
    server = startServer("registry", cluster.members());
    STARTED.add(server);
  }

  /** Starts an API server that keeps its objects below a prefix of its own. */
  private static ApiServer startServer(String prefix, List<Member> endpoints) throws Exception {
    return ApiServer.start(
        folder.resolve(prefix),
        endpoints.stream().map(Member::clientUrl).toList(),
        "--etcd-prefix=/" + prefix,
        "--etcd-cafile=" + cluster.authority(),
        "--etcd-certfile=" + cluster.client().certificate(),
        "--etcd-keyfile=" + cluster.client().key(),
        "--watch-cache-sizes=secrets#0",
        "--event-ttl=3s",
        // A compaction would expire old versions, as only the restore may do here.
        "--etcd-compaction-interval=0");
  }

  @BeforeEach
  void startKilledMembers() throws Exception {
    cluster.start();
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable started : STARTED.reversed()) {
      started.close();
    }
  }

  /** Repeats a call of kubectl until it succeeds, because any election may fail a call. */
  private static String kubectl(String... arguments) {
    return kubectl(server, arguments);
  }

  private static String kubectl(ApiServer api, String... arguments) {
    return Await.answer(
        "kubectl " + List.of(arguments),
        () -> {
          try {
            Command run = api.tryKubectl(arguments);
            if (run.exitCode() != 0) {
              throw new IllegalStateException(run.errors());
            }
            return run.output();
          } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
          }
        });
  }

  private static List<String> names(int from, int to) {
    return IntStream.range(from, to).mapToObj("o%03d"::formatted).toList();
  }

  /** Returns the arguments that create a namespace, and objects of both kinds. They may repeat. */
  private static String[] creation(String namespace, List<String> names) throws IOException {
    String object = "---\n{apiVersion: v1, kind: %s, metadata: {%s, labels: {test: made}}}\n";
    StringBuilder all = new StringBuilder(object.formatted("Namespace", "name: " + namespace));
    for (String name : names) {
      for (String kind : KINDS) {
        all.append(object.formatted(kind, "name: " + name + ", namespace: " + namespace));
      }
    }
    Path file = Files.writeString(Files.createTempFile(folder, namespace, ".yaml"), all);
    return new String[] {
      "--kubeconfig=" + server.kubeconfig(),
      "apply",
      "--server-side",
      "--validate=false",
      "--filename=" + file
    };
  }

  private static void delete(String namespace, String name) {
    kubectl("delete", "configmaps,secrets", name, "-n", namespace, "--ignore-not-found");
  }

  private static String path(String namespace, String resource) {
    return "/api/v1/namespaces/" + namespace + "/" + resource;
  }

  private static Document get(String path) {
    return Document.parse(kubectl("get", "--raw=" + path));
  }

  private static List<String> namesIn(Document list) {
    return list.list("items").stream().map(item -> item.text("metadata", "name")).toList();
  }

  private static long version(Document object) {
    return Long.parseLong(object.text("metadata", "resourceVersion"));
  }

  @Test
  void pagesOfAListShowOneMomentWhileObjectsChange() throws Exception {
    kubectl(creation("pages", names(0, 25)));
    List<Document> firstPages =
        RESOURCES.stream().map(each -> get(path("pages", each) + "?limit=" + PAGE)).toList();
    kubectl(creation("pages", names(25, 26)));
    delete("pages", "o015");

    for (String resource : RESOURCES) {
      Document page = firstPages.get(RESOURCES.indexOf(resource));
      assertEquals("15", page.text("metadata", "remainingItemCount"), resource);
      List<List<String>> pages = new ArrayList<>(List.of(namesIn(page)));
      while (page.at("metadata", "continue").exists()) {
        String next = "?limit=" + PAGE + "&continue=" + page.text("metadata", "continue");
        page = get(path("pages", resource) + next);
        pages.add(namesIn(page));
      }
      assertEquals(List.of(names(0, 10), names(10, 20), names(20, 25)), pages, resource);
      List<String> present = new ArrayList<>(names(0, 26));
      present.remove("o015");
      assertEquals(present, namesIn(get(path("pages", resource))), resource);
    }
  }

  @Test
  void updateOfAnOutdatedObjectConflicts() throws Exception {
    kubectl(creation("updates", names(0, 1)));
    for (String resource : RESOURCES) {
      String object = path("updates", resource) + "/o000";
      Path outdated = folder.resolve(resource + ".json");
      Files.writeString(outdated, kubectl("get", "--raw=" + object));
      kubectl("label", resource, "o000", "-n", "updates", "--overwrite", "test=changed");

      Command refused = server.tryKubectl("replace", "--raw=" + object, "--filename=" + outdated);

      assertTrue(refused.errors().contains("(Conflict)"), refused::toString);
      assertEquals("changed", get(object).text("metadata", "labels", "test"));
    }
  }

  private static ObjectWatch watch(String namespace, String resource) throws IOException {
    String path = path(namespace, resource);
    return new ObjectWatch(server, folder.resolve(resource + ".watch"), path, version(get(path)));
  }

  @Test
  void watchesMissNothingWhenTheLeaderIsKilledDuringWrites() throws Exception {
    kubectl(creation("watches", List.of()));
    try (ObjectWatch cached = watch("watches", "configmaps");
        ObjectWatch direct = watch("watches", "secrets")) {
      String[] creation = creation("watches", names(0, 60));
      Member leader = cluster.leader();
      Process writer = Programs.start(folder.resolve("writer"), "kubectl", creation);
      try {
        direct.await("ADDED", "o005");
        cluster.kill(leader);
        writer.waitFor();
      } finally {
        writer.destroyForcibly();
      }
      // What was acknowledged must be there before the writes that failed are repeated.
      List<String> present =
          kubectl("get", "cm,secrets", "-n", "watches", "-oname").lines().toList();
      for (String line : Files.readAllLines(folder.resolve("writer"))) {
        if (line.matches("(configmap|secret)/\\w+ serverside-applied")) {
          assertTrue(present.contains(line.substring(0, line.indexOf(' '))), line);
        }
      }
      kubectl(creation);
      List<List<Event>> created = RESOURCES.stream().map(KubernetesIT::creations).toList();
      delete("watches", "o000");

      List<ObjectWatch> watches = List.of(cached, direct);
      for (int i = 0; i < watches.size(); i++) {
        List<Event> events = watches.get(i).await("DELETED", "o000");
        assertEquals(60, created.get(i).size());
        assertEquals(created.get(i), events.subList(0, events.size() - 1), RESOURCES.get(i));
      }
    }
  }

  /** Returns the events that have created the present objects, in the order of their versions. */
  private static List<Event> creations(String resource) {
    return get(path("watches", resource)).list("items").stream()
        .map(item -> new Event("ADDED", item.text("metadata", "name"), version(item)))
        .sorted(Comparator.comparingLong(Event::version))
        .toList();
  }

  @Test
  @Tag("operations")
  void apiServerRunsOnAReplicaAlone() throws Exception {
    Member replica = cluster.startReplica("replica");
    try (ApiServer api = startServer("alone", List.of(replica))) {
      for (String kind : List.of("ConfigMap", "Secret", "Event")) {
        String resource = kind.toLowerCase(Locale.ROOT) + "s";
        String path = path("default", resource);
        long before = version(Document.parse(kubectl(api, "get", "--raw=" + path)));
        try (ObjectWatch watch =
            new ObjectWatch(api, folder.resolve("alone.watch"), path, before)) {
          boolean isEvent = kind.equals("Event");
          Path file =
              Files.writeString(
                  folder.resolve("alone.yaml"),
                  "{apiVersion: v1, kind: %s, metadata: {name: one}%s}"
                      .formatted(kind, isEvent ? ", involvedObject: {namespace: default}" : ""));
          kubectl(api, "apply", "--server-side", "--validate=false", "--filename=" + file);
          // An event ends with its lease.
          if (!isEvent) {
            assertTrue(
                namesIn(Document.parse(kubectl(api, "get", "--raw=" + path))).contains("one"));
            kubectl(api, "delete", resource, "one", "--ignore-not-found");
          }
          List<String> seen =
              watch.await("DELETED", "one").stream()
                  .filter(event -> event.name().equals("one"))
                  .map(Event::type)
                  .toList();
          assertEquals("ADDED", seen.getFirst(), kind);
        }
      }
    } finally {
      cluster.kill(replica);
    }
  }

  private static void restore(Path backup) throws Exception {
    cluster.members().forEach(cluster::kill);
    for (Member member : cluster.members()) {
      Files.move(member.folder().resolve("data"), member.folder().resolve("lost"));
      List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", backup.toString()));
      arguments.addAll(cluster.identity(member));
      Command run = Command.inThisJvm(arguments.toArray());
      assertEquals(0, run.exitCode(), run::errors);
    }
    cluster.start();
  }

  @Test
  void runningApiServerReturnsToTheStateOfARestoredBackup() throws Exception {
    kubectl(creation("restore", names(0, 3)));
    Path backup = folder.resolve("backup.snapshot");
    cluster.call("snapshot", "save", backup.toString());
    delete("restore", "o001");
    kubectl(creation("restore", names(3, 5)));
    long lost = version(get(path("restore", "secrets")));

    restore(backup);

    for (String resource : RESOURCES) {
      String path = path("restore", resource);
      // The version 0 asks for what the cache has.
      Await.until(
          "the " + resource + " of the backup",
          () -> namesIn(get(path + "?resourceVersion=0")).equals(names(0, 3)));
      assertEquals(names(0, 3), namesIn(get(path)));
      Document end = get(path + "?watch=true&timeoutSeconds=60&resourceVersion=" + lost);
      assertEquals("Expired", end.text("object", "reason"), "a controller must list again");
    }
    try (ObjectWatch watch = watch("restore", "configmaps")) {
      kubectl(creation("restore", names(5, 6)));
      List<Event> events = watch.await("ADDED", "o005");
      assertEquals(1, events.size(), events::toString);
      assertTrue(events.getFirst().version() > lost, events::toString);
    }
  }
}
