package io.metastore.support.bucket;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metastore.testkit.Await;
import io.metastore.testkit.network.FreePorts;
import io.metastore.testkit.network.Link;
import io.metastore.testkit.network.LinkFault;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * SeaweedFS in a process of its own, on free loopback ports, with one bucket and one static key.
 */
public final class S3Server implements AutoCloseable {
  /** Name of the bucket. */
  public static final String BUCKET = "backups";

  /** Secret of the key. */
  public static final String SECRET = "secret-of-the-test";

  private static final String KEY = "key-of-the-test";
  private static final String NO_FILE = "no-such-file";
  private static final String HOST = "127.0.0.1";

  private final int filerPort = FreePorts.next();
  private final Process process;
  private final Link link;

  /** Files that the server leaves outside its folder. */
  private final List<Path> sockets = new ArrayList<>();

  private S3Server(Path program, Path folder) throws IOException {
    int port = FreePorts.next();
    Files.writeString(
        Files.createDirectories(folder).resolve("s3.json"),
        """
        {"identities": [{"name": "test", "actions": ["Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEY, SECRET));
    ProcessBuilder builder =
        new ProcessBuilder(
            program.toString(),
            "-logtostderr",
            "server",
            "-dir=.",
            "-ip=" + HOST,
            "-ip.bind=" + HOST,
            "-master.telemetry=false",
            "-master.peers=none",
            "-master.volumeSizeLimitMB=256",
            "-volume.max=64",
            "-volume.minFreeSpace=0",
            "-master.port=" + FreePorts.next(),
            "-volume.port=" + FreePorts.next(),
            "-filer.port=" + filerPort,
            "-filer.localSocket=filer.sock",
            "-s3",
            "-s3.config=s3.json",
            "-s3.port=" + port,
            "-s3.port.iceberg=0",
            "-s3.localSocket=s3.sock");
    for (String part : List.of("master", "volume", "filer", "s3")) {
      int grpcPort = FreePorts.next();
      builder.command().add("-" + part + ".port.grpc=" + grpcPort);
      sockets.add(Path.of("/tmp/seaweedfs-" + part + "-grpc-" + grpcPort + ".sock"));
    }
    builder.environment().clear();
    link =
        Link.open(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    process =
        builder
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("weed.log").toFile())
            .start();
  }

  /**
   * Starts the server that {@code .ci/install} has installed, with its data and log in a folder.
   * Without that server the test is skipped, or fails in CI.
   */
  public static S3Server start(Path folder) throws IOException {
    List<Path> installed =
        Stream.of("..", "../..")
            .map(root -> Path.of(root, "target/tools/bin/weed").toAbsolutePath())
            .filter(Files::isExecutable)
            .toList();
    String missing = "SeaweedFS is missing: run .ci/install";
    assertFalse(installed.isEmpty() && System.getenv("CI") != null, missing);
    assumeTrue(!installed.isEmpty(), missing);
    S3Server server = new S3Server(installed.getFirst(), folder);
    try {
      Await.answer("S3", () -> server.call("GET", server.endpoint() + "/status"));
      Await.answer("a bucket", () -> server.call("POST", server.inFiler("")));
      return server;
    } catch (AssertionError e) {
      server.close();
      throw e;
    }
  }

  /** Returns the variables that give a process the key, and no other source of credentials. */
  public static Map<String, String> variables() {
    return Map.of(
        "AWS_ACCESS_KEY_ID",
        KEY,
        "AWS_SECRET_ACCESS_KEY",
        SECRET,
        "AWS_EC2_METADATA_DISABLED",
        "true",
        "AWS_CONFIG_FILE",
        NO_FILE,
        "AWS_SHARED_CREDENTIALS_FILE",
        NO_FILE,
        "NO_PROXY",
        HOST);
  }

  /** Does for this process what {@link #variables} do for another one. */
  public static void useKey() {
    System.setProperty("aws.accessKeyId", KEY);
    System.setProperty("aws.secretAccessKey", SECRET);
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.configFile", NO_FILE);
    System.setProperty("aws.sharedCredentialsFile", NO_FILE);
  }

  /** Returns the URL for clients. */
  public String endpoint() {
    return "http://" + HOST + ":" + link.address().getPort();
  }

  /** Returns the address of a prefix in the bucket. */
  public URI address(String prefix) {
    return URI.create("s3://" + BUCKET + "/" + prefix + "?endpoint=" + endpoint());
  }

  /** Changes the network between the server and its clients. */
  public void setFault(LinkFault fault) {
    link.setFault(fault);
  }

  /** Returns true if an upload in parts is unfinished. At least one must have been begun. */
  public boolean hasUnfinishedUpload() {
    return !list(".uploads").isEmpty();
  }

  /** Returns the keys of the files and folders in an existing folder, sorted. */
  public List<String> list(String folder) {
    String listing =
        new String(call("GET", inFiler(folder + "?limit=1000")), StandardCharsets.UTF_8);
    return Pattern.compile("FullPath\":\"/buckets/" + BUCKET + "/([^\"]+)")
        .matcher(listing)
        .results()
        .map(found -> found.group(1))
        .sorted()
        .toList();
  }

  /** Changes one byte of an object, unless it is empty. */
  public void damage(String key) {
    byte[] bytes = call("GET", inFiler(key));
    if (bytes.length > 0) {
      bytes[bytes.length / 2]++;
      var _ = call("PUT", inFiler(key), bytes);
    }
  }

  private String inFiler(String path) {
    return "http://" + HOST + ":" + filerPort + "/buckets/" + BUCKET + "/" + path;
  }

  private byte[] call(String method, String url, byte... content) {
    assertTrue(process.isAlive(), "SeaweedFS has ended");
    try {
      HttpURLConnection connection =
          (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
      connection.setRequestMethod(method);
      connection.setRequestProperty("Accept", "application/json");
      if (content.length > 0) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(content);
      }
      try (InputStream body = connection.getInputStream()) {
        return body.readAllBytes();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    link.close();
    process.destroyForcibly().onExit().join();
    for (Path socket : sockets) {
      Files.deleteIfExists(socket);
    }
  }
}
