package io.metastore.app.kubernetes;

import io.metastore.api.Metastore;
import io.metastore.api.RemoteSetup;
import io.metastore.api.TlsSource;
import io.metastore.app.Document;
import io.metastore.app.Programs;
import io.metastore.app.tls.Authority;
import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Release of the chart whose pods are processes. This class stands in for the StatefulSet
 * controller, the kubelet and the cluster's DNS. Each new pod has a new address. Belongs to one
 * thread, except for {@link #clients}.
 */
final class ChartProcesses implements AutoCloseable {
  private static final String NAMESPACE = "test";
  private static final String DOMAIN = "cluster.invalid";
  private static final String SECRET = "certificate";
  private static final int ADDRESSES = 60;

  private final Path root;
  private final boolean tls;
  private final List<String> values = new ArrayList<>();
  private final NavigableMap<Integer, Pod> pods = new TreeMap<>();
  private final List<Pod> readReplicas = new ArrayList<>();
  private final Map<Integer, Metastore> clients = new ConcurrentSkipListMap<>();
  private final List<Pod> allPods = new ArrayList<>();
  private final List<Metastore> allClients = new ArrayList<>();
  private List<Document> objects = List.of();

  /** Creates a release without pods. */
  ChartProcesses(Path root, boolean tls) throws IOException, InterruptedException {
    this.root = root;
    this.tls = tls;
    for (String port : List.of("client", "peer", "metrics")) {
      values.add("ports." + port + "=" + FreePorts.next());
    }
    values.addAll(List.of("tls.enabled=" + tls, "tls.secretName=" + (tls ? SECRET : "")));
    render("clusterDomain=" + DOMAIN, "allowAnonymousClients=true");
    publishNames();
    if (tls) {
      issueCertificate();
    }
  }

  private void issueCertificate() throws IOException {
    Path secret = Files.createDirectories(root.resolve(SECRET));
    // The addresses are for the clients of the test, which do not know the pods' names.
    Stream<String> addresses = IntStream.range(0, ADDRESSES).mapToObj(ChartProcesses::address);
    // The names that the manual asks for.
    Stream<String> names =
        Stream.of("*." + domain(), "*.metastore-replicas-peers." + NAMESPACE + ".svc." + DOMAIN);
    String[] hosts = Stream.concat(names, addresses).toArray(String[]::new);
    var _ = new Authority(secret, "ca").member("tls", hosts);
  }

  /** Renders the chart with further values, and changes no pod. */
  void render(String... more) throws IOException, InterruptedException {
    values.addAll(List.of(more));
    objects =
        Document.parseAll(
            Programs.output(
                root,
                "helm",
                "template",
                "metastore",
                Programs.CHECKOUT.resolve("packaging/helm/metastore").toString(),
                "--namespace=" + NAMESPACE,
                "--set=" + String.join(",", values)));
  }

  private Document object(String kind) {
    return objects.stream().filter(one -> one.text("kind").equals(kind)).findFirst().orElseThrow();
  }

  private Document replicaSet() {
    return objects.stream()
        .filter(one -> one.text("kind").equals("StatefulSet"))
        .filter(one -> one.text("metadata", "name").endsWith("-replicas"))
        .findFirst()
        .orElseThrow();
  }

  private String domain() {
    return domain(object("StatefulSet"));
  }

  private static String domain(Document set) {
    return set.text("spec", "serviceName") + "." + NAMESPACE + ".svc." + DOMAIN;
  }

  private static String address(int number) {
    return "127.0.1." + (number + 1);
  }

  String name(int ordinal) {
    return object("StatefulSet").text("metadata", "name") + "-" + ordinal;
  }

  String replicaName(int ordinal) {
    return replicaSet().text("metadata", "name") + "-" + ordinal;
  }

  Pod replica(int ordinal) {
    return readReplicas.get(ordinal);
  }

  Pod pod(int ordinal) {
    return Objects.requireNonNull(pods.get(ordinal));
  }

  /** Returns the folder of a pod's claim. */
  Path volume(String claim, int ordinal) {
    return root.resolve(claim + "-" + name(ordinal));
  }

  /** Returns the flags of a pod that the manual names for a restore. */
  List<String> restoreFlags(int ordinal) {
    return object("StatefulSet").texts("spec", "template", "spec", "containers", 0, "args").stream()
        .filter(flag -> flag.startsWith("--name=") || flag.startsWith("--initial-"))
        .map(flag -> flag.replace("$(POD_NAME)", name(ordinal)))
        .toList();
  }

  /** Returns a client of each pod. Thread-safe. */
  List<Metastore> clients() {
    return List.copyOf(clients.values());
  }

  /** Starts the rendered hook, with further arguments. */
  Pod startJob(String... more) throws IOException {
    Pod job =
        new Pod(root, "job", address(allPods.size()), object("Job").at("spec", "template"), more);
    allPods.add(job);
    return job;
  }

  /** Starts pods from the rendered template, without names in DNS. */
  void createUnpublished(int... ordinals) throws IOException {
    applyConfigMap();
    for (int ordinal : ordinals) {
      Document template = object("StatefulSet").at("spec", "template");
      Pod pod = new Pod(root, name(ordinal), address(allPods.size()), template);
      allPods.add(pod);
      pods.put(ordinal, pod);
      clients.put(ordinal, connect(pod));
    }
  }

  /** The ConfigMap changes together with the StatefulSets. A folder is the job's volume of it. */
  private void applyConfigMap() throws IOException {
    Path members = root.resolve("members-job");
    if (Files.exists(members)) {
      discard(members);
    }
    Files.createDirectory(members);
    Document data = object("ConfigMap").at("data");
    for (String key : data.keys()) {
      Files.writeString(members.resolve(key), data.text(key));
    }
  }

  /** Returns a new client of a pod. It is closed with the release. */
  Metastore connect(Pod pod) {
    RemoteSetup options =
        Metastore.remote((tls ? "https://" : "http://") + pod.address() + ":" + pod.port("client"))
            .withRequestTimeout(Duration.ofSeconds(3));
    Path secret = root.resolve(SECRET);
    allClients.add(
        (tls
                ? options.withTls(
                    TlsSource.ofPem(
                        secret.resolve("tls.crt"),
                        secret.resolve("tls.key"),
                        secret.resolve("ca.crt")))
                : options)
            .connect());
    return allClients.getLast();
  }

  /** Applies the rendered number of read replicas, and does not wait for new pods. */
  void applyReplicas() throws IOException, InterruptedException {
    applyConfigMap();
    scaleReplicas(Integer.parseInt(replicaSet().text("spec", "replicas")));
  }

  /** Does what {@code kubectl scale} does to the read replicas. Only a claim outlives its pod. */
  void scaleReplicas(int count) throws IOException, InterruptedException {
    Document set = replicaSet().at("spec");
    while (readReplicas.size() > count) {
      readReplicas.removeLast().stop();
      if (set.list("volumeClaimTemplates").isEmpty()) {
        discard(root.resolve("data-" + replicaName(readReplicas.size())));
      }
    }
    while (readReplicas.size() < count) {
      String name = replicaName(readReplicas.size());
      allPods.add(new Pod(root, name, address(allPods.size()), set.at("template")));
      readReplicas.add(allPods.getLast());
    }
    publishNames();
  }

  /** Starts pods from the rendered template. */
  void create(int... ordinals) throws IOException {
    createUnpublished(ordinals);
    publishNames();
  }

  /** Makes the names of the present pods resolve, and no others. */
  void publishNames() throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    pods.forEach((ordinal, pod) -> lines.add(pod.address() + " " + name(ordinal) + "." + domain()));
    for (int ordinal = 0; ordinal < readReplicas.size(); ordinal++) {
      lines.add(
          replica(ordinal).address() + " " + replicaName(ordinal) + "." + domain(replicaSet()));
    }
    Path written = Files.write(root.resolve("hosts.new"), lines);
    Files.move(written, root.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Stops a pod, and keeps its volumes. */
  void delete(int ordinal) throws IOException, InterruptedException {
    pod(ordinal).stop();
    clients.remove(ordinal);
    pods.remove(ordinal);
    publishNames();
  }

  /** Takes the data volume from a deleted pod. */
  void loseData(int ordinal) throws IOException {
    discard(volume("data", ordinal));
  }

  private void discard(Path volume) throws IOException {
    Files.move(volume, Files.createTempDirectory(root, "lost").resolve("data"));
  }

  private List<Pod> presentPods() {
    return Stream.concat(pods.values().stream(), readReplicas.stream()).toList();
  }

  /**
   * Brings the pods to the rendered state, as the controller does: it creates and deletes pods at
   * once, and replaces outdated ones from the highest ordinal down, each when all are ready.
   */
  void reconcile() throws IOException, InterruptedException {
    Document set = object("StatefulSet").at("spec");
    int replicas = Integer.parseInt(set.text("replicas"));
    for (int surplus : List.copyOf(pods.tailMap(replicas).keySet())) {
      delete(surplus);
    }
    create(IntStream.range(0, replicas).filter(ordinal -> !pods.containsKey(ordinal)).toArray());
    awaitAll("readinessProbe");
    for (int ordinal = replicas - 1; ordinal >= 0; ordinal--) {
      if (!pod(ordinal).template().equals(set.at("template"))) {
        delete(ordinal);
        create(ordinal);
        awaitAll("readinessProbe");
      }
    }
  }

  /** Waits until each pod has passed a probe. */
  void awaitAll(String probe) {
    for (Pod pod : presentPods()) {
      await(pod.address() + " passes its " + probe, () -> pod.passes(probe));
    }
  }

  /** Waits for a condition, and meanwhile restarts ended containers. */
  void await(String what, BooleanSupplier condition) {
    try {
      Await.until(
          what,
          () -> {
            presentPods().forEach(Pod::restartIfEnded);
            return condition.getAsBoolean();
          });
    } catch (AssertionError e) {
      presentPods().forEach(pod -> System.err.println(pod.address() + ":\n" + pod.log()));
      throw e;
    }
  }

  @Override
  public void close() {
    allPods.forEach(Pod::close);
    allClients.forEach(Metastore::close);
  }
}
