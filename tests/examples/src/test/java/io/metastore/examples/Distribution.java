package io.metastore.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A distribution of the server of its own, as somebody has it who has unpacked the archive.
 *
 * @param folder where it is
 */
record Distribution(Path folder) {
  private static final long DEADLINE_SECONDS = 300;

  /** Makes one by hard links, as its files are not written to. */
  static Distribution create(Path folder) throws IOException {
    Path packed =
        Path.of("../../metastore-app/target/metastore-" + System.getProperty("metastore.version"))
            .toRealPath();
    try (Stream<Path> files = Files.walk(packed)) {
      for (Path file : files.toList()) {
        Path copy = folder.resolve(packed.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(copy);
        } else {
          Files.createLink(copy, file);
        }
      }
    }
    return new Distribution(folder);
  }

  /** Starts a server by a shell command, on other ports than its own, and waits until it serves. */
  Server serve(Path workingDirectory, String command, int port, int peerPort)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(folder, "server-", ".txt");
    ProcessBuilder builder =
        Program.prepare(workingDirectory, output, List.of("sh", "-c", "exec " + command));
    builder.environment().put("METASTORE_LISTEN_CLIENT_URLS", "http://127.0.0.1:" + port);
    builder.environment().put("METASTORE_LISTEN_PEER_URLS", "http://127.0.0.1:" + peerPort);
    Process process = builder.start();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS);
    while (!Files.readString(output).contains("Try ")) {
      if (!process.isAlive() || System.nanoTime() > deadline) {
        process.destroyForcibly();
        throw new IllegalStateException("does not serve: " + Files.readString(output));
      }
      Thread.sleep(5);
    }
    return new Server(process);
  }

  /** A server that runs. */
  record Server(Process process) implements AutoCloseable {
    boolean isAlive() {
      return process.isAlive();
    }

    /** Sends SIGKILL, and waits for the end. */
    @Override
    public void close() {
      // The id of a process that has ended may be in use again.
      if (process.isAlive()) {
        process.destroyForcibly().onExit().join();
      }
    }
  }
}
