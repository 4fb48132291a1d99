package io.metastore.support;

import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Real etcd server in a process of its own, on free ports. */
public final class Etcd implements AutoCloseable {
  /** Path of the executable in Debian's package, or the property {@code metastore.etcd}. */
  public static final Path EXECUTABLE =
      Path.of(System.getProperty("metastore.etcd", "/usr/bin/etcd"));

  /**
   * Flags of etcdctl for longer timeouts than its defaults, 5 s and 2 s, which a busy machine can
   * exceed. Only a failing test reaches them.
   */
  public static final List<String> PATIENT_ETCDCTL =
      List.of("--command-timeout=300s", "--dial-timeout=300s");

  private final Process process;
  private final String endpoint;

  private Etcd(Process process, String endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  /**
   * Starts a server with its data and log in a folder. Calls of a client wait until it is ready.
   */
  public static Etcd start(Path folder) throws IOException {
    return start(folder, "http://127.0.0.1:" + FreePorts.next());
  }

  /** Starts a server that listens for clients at a URL, with more flags. */
  public static Etcd start(Path folder, String client, String... more) throws IOException {
    return startProgram(EXECUTABLE, folder, client, more);
  }

  /** Starts another executable than {@link #EXECUTABLE}, such as that of a newer release. */
  public static Etcd startProgram(Path executable, Path folder, String client, String... more)
      throws IOException {
    String peer = "http://127.0.0.1:" + FreePorts.next();
    ProcessBuilder builder =
        new ProcessBuilder()
            .command(
                executable.toString(),
                "--name=etcd",
                "--data-dir=" + folder.resolve("etcd"),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=etcd=" + peer,
                // Its durability is not under test, nor is the strength of its password hashes.
                "--unsafe-no-fsync",
                "--bcrypt-cost=4",
                "--logger=zap")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("etcd.log").toFile());
    builder.command().addAll(List.of(more));
    // etcd refuses to start with both a flag and the environment variable of the same meaning.
    builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
    // Several servers share the machine. With one thread each, etcd spins less.
    builder.environment().put("GOMAXPROCS", "1");
    builder.environment().put("GOGC", "400");
    Files.createDirectories(folder);
    return new Etcd(builder.start(), client);
  }

  /** Returns the URL for clients. */
  public String endpoint() {
    return endpoint;
  }

  /** Returns the port for clients. */
  public int port() {
    return URI.create(endpoint).getPort();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    try {
      if (!process.waitFor(60, TimeUnit.SECONDS)) {
        throw new IllegalStateException("still running: " + process.info());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
