package io.metastore.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.testkit.ShortJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The programs of {@code examples/matrix}, with the libraries that Maven selects for them. Each
 * must end by itself, so a thread that is left behind fails its test.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("examples")
final class MatrixIT {
  private static final Path FOLDER = Path.of("target/matrix").toAbsolutePath();
  private static final Path PROJECT = FOLDER.resolve("project");
  private static final String PROBE = "example.probe.Probe";
  private static final String KAFKA = "example.kafka.KafkaProgram";
  private static final String HOST = "host works";
  private static final String MEMORY = "works: memory";
  private static final String ROCKSDB = "works: rocksdb";
  private static final String OURS = "metastore-.*";
  private static final long CLIENT_BYTES_MAX = 9_400_000;

  private static Metastore server;
  private static String url;

  @TempDir Path folder;

  @BeforeAll
  static void build() throws Exception {
    ExampleProject.delete(FOLDER);
    LayeredRepository.create(FOLDER.resolve("repository"));
    ExampleProject.copy("matrix", PROJECT);
    String repository = "-Dmaven.repo.local=" + FOLDER.resolve("repository");
    Program.run(PROJECT, "mvn", "-T2", repository, "package");
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = Metastore.inMemory().servingClients(any).open();
    url = server.endpoints().getFirst().toString();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Test
  void clientWorksInBoot3() throws Exception {
    assertEquals(1, jars("boot-3-client", "netty-transport-4\\.1.*").size());
    assertSays(java("-jar", built("boot-3-client", "boot-3-client-1.jar"), url), "works: .*", HOST);
  }

  @ParameterizedTest
  @ValueSource(strings = {"boot-3", "boot-4"})
  void storeAndMetastoreTestWorkInBoot(String boot) throws Exception {
    assertEquals(1, new ExampleProject(PROJECT.resolve(boot)).testsPassed());
    assertSays(java("-jar", built(boot, boot + "-1.jar"), "rocksdb"), ROCKSDB, HOST);
  }

  @Test
  void storeWorksInQuarkus() throws Exception {
    String jar = built("quarkus", "quarkus-app/quarkus-run.jar");
    assertSays(java("-jar", jar, "rocksdb"), ROCKSDB, HOST);
  }

  @ParameterizedTest
  @CsvSource({
    "grpc, example.grpc.GrpcProgram, false",
    "grpc, example.grpc.GrpcProgram, true",
    "ratis, example.ratis.RatisProgram, false",
    "ratis, example.ratis.RatisProgram, true"
  })
  void storeWorksBeforeAndAfterLibraries(String host, String main, boolean first) throws Exception {
    String path = path(first ? jars(host, OURS) : List.of(), jars(host, ".*"));
    assertSays(java("-cp", path, main, "memory"), MEMORY, HOST);
  }

  @Test
  void storeWorksInAFatJar() throws Exception {
    String jar = built("grpc", "fat.jar");
    assertSays(java("-cp", jar, "example.grpc.GrpcProgram", "memory"), MEMORY, HOST);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientAndStoreWorkOnTheModulePath(boolean embedded) throws Exception {
    String path =
        path(
            jars("client", "(metastore|probe)-.*"),
            embedded ? jars("boot-3", OURS) : List.of(),
            jars("kafka-streams", "slf4j-api-1\\.7.*"),
            jars("grpc", "(netty-(common|buffer|transport)-4|guava|protobuf-java-3).*"));
    String store = embedded ? "rocksdb" : url;
    assertSays(
        java("-p", path, "--add-modules=ALL-MODULE-PATH", "-m", "example.probe/" + PROBE, store),
        Pattern.quote("works: " + store));
  }

  @Test
  void clientIsThreeJars() throws IOException {
    List<String> jars = jars("client", "(?!probe).*");
    assertEquals(3, jars.size(), jars::toString);
    long bytes = jars.stream().mapToLong(jar -> Path.of(jar).toFile().length()).sum();
    assertTrue(bytes < CLIENT_BYTES_MAX, () -> bytes + " bytes");
  }

  @Test
  void rocksDbOfKafkaStreamsIsNamedAndTheRemedyWorks() throws Exception {
    assertSays(
        java("-cp", path(jars("kafka-streams", ".*")), KAFKA, "rocksdb", "memory"),
        "refused: .*the program's RocksDB .*/rocksdbjni-10.*engine memory.*",
        // SLF4J 1.7 has no keys of its own.
        ".* INFO .* member started name=.* storage=memory.*",
        MEMORY,
        HOST);
  }

  @Test
  void hiddenRocksDbIsNamedInAWarning() throws Exception {
    String path = path(jars("kafka-streams", OURS), jars("kafka-streams", ".*"));
    assertSays(
        java("-cp", path, PROBE, "rocksdb"),
        ".* WARN .*hides the program's .*/rocksdbjni-10.*engine memory.*",
        ROCKSDB);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rocksDbOfFlinkIsNamedWhateverItsJarIsCalled(boolean named) throws Exception {
    Path jar = Path.of(jars("flink", "frocksdbjni.*").getFirst());
    Path flink = named ? jar : Files.copy(jar, folder.resolve("fat.jar"));
    String path = path(List.of(flink.toString()), jars("kafka-streams", "(?!rocksdbjni).*"));
    assertSays(
        java("-cp", path, PROBE, "rocksdb"),
        "refused: .*the program's RocksDB .*8\\.10\\.0.*engine memory.*");
  }

  @Test
  void appAloneWorksAfterSlf4j17AndWarnsOfAHiddenRatis() throws Exception {
    String path =
        path(jars("kafka-streams", "slf4j-.*"), jars("plain", ".*"), jars("ratis", "ratis-.*"));
    assertSays(
        java("-cp", path, PROBE, "rocksdb"),
        ".* WARN .*hides the program's .*ratis-server-api-3.1.*metastore-embedded.*",
        ROCKSDB);
  }

  @ParameterizedTest
  @CsvSource({
    "ratis, ratis-.*, Apache Ratis .*/ratis-server-3.1",
    "grpc, protobuf-java-3.*, protobuf .*/protobuf-java-3",
    "grpc, netty-.*, Netty .*/netty-transport-4.1"
  })
  void plainArtifactsNameAClash(String host, String library, String named) throws Exception {
    assertSays(
        java("-cp", path(jars(host, library), jars("plain", ".*")), PROBE, "memory"),
        "refused: the program's .*" + named + ".*depend on metastore-embedded.*");
  }

  @Test
  void embeddedIsTheRemedyEvenBehindThePlainArtifacts() throws Exception {
    String path =
        path(
            jars("ratis", "ratis-.*"),
            jars("grpc", "(netty|protobuf)-.*"),
            jars("plain", ".*"),
            jars("ratis", OURS));
    assertSays(java("-cp", path, PROBE, "memory"), MEMORY);
  }

  private List<String> java(String... arguments) throws Exception {
    return Program.run(folder, ShortJvm.command(arguments).toArray(String[]::new));
  }

  private static String built(String module, String file) {
    return PROJECT.resolve(module).resolve("target").resolve(file).toString();
  }

  /** Returns those of a module's jars whose names match, in Maven's order; at least one. */
  private static List<String> jars(String module, String name) throws IOException {
    String path = Files.readString(Path.of(built(module, "class-path.txt")));
    List<String> jars =
        Stream.concat(Stream.of(built(module, module + "-1.jar")), Stream.of(path.split(":", -1)))
            .filter(jar -> Files.exists(Path.of(jar)))
            .filter(jar -> Path.of(jar).getFileName().toString().matches(name))
            .toList();
    assertTrue(!jars.isEmpty(), () -> module + " has no " + name + ": " + path);
    return jars;
  }

  @SafeVarargs
  @SuppressWarnings("varargs") // The array is only read.
  private static String path(List<String>... parts) {
    return String.join(":", Stream.of(parts).flatMap(List::stream).distinct().toList());
  }

  private static void assertSays(List<String> output, String... lines) {
    for (String line : lines) {
      assertTrue(
          output.stream().anyMatch(Pattern.compile(line).asMatchPredicate()),
          () -> "no line " + line + " in\n" + String.join("\n", output));
    }
  }
}
