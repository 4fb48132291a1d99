package io.metastore.app;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.differential.OurNode;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.metastore.support.TestThread;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Runner of etcdctl against one server. */
final class Etcdctl {
  private static final Path EXECUTABLE = Path.of("/usr/bin/etcdctl");
  private static final long DEADLINE_SECONDS = ServerProcess.DEADLINE_SECONDS;

  private final String endpoint;

  private Etcdctl(String endpoint) {
    this.endpoint = endpoint;
  }

  /** Skips the test if etcdctl is not installed. */
  static void assumeInstalled() {
    Installed.require(EXECUTABLE, "etcd-client");
  }

  static Etcdctl of(ServerProcess server) {
    return new Etcdctl(server.endpoint());
  }

  static Etcdctl of(OurNode server) {
    return new Etcdctl(server.endpoint());
  }

  private Process launch(String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(EXECUTABLE.toString());
    command.add("--endpoints=" + endpoint);
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    return builder.start();
  }

  /** Runs a command until it ends. Returns its output. */
  String run(String... arguments) throws IOException, InterruptedException {
    return feed("", arguments);
  }

  /** Runs a command with an input until it ends. Returns its output. */
  String feed(String input, String... arguments) throws IOException, InterruptedException {
    Process process = launch(arguments);
    try (OutputStream stream = process.getOutputStream()) {
      stream.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    assertTrue(process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "etcdctl does not end");
    return output;
  }

  /** Starts an interactive command. */
  Session start(String... arguments) throws IOException {
    return new Session(launch(arguments));
  }

  /** Running command. */
  static final class Session implements AutoCloseable {
    private final Process process;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    private Session(Process process) {
      this.process = process;
      TestThread.start(this::read);
    }

    private void read() {
      try (BufferedReader reader = process.inputReader()) {
        reader.lines().forEach(lines::add);
      } catch (IOException | UncheckedIOException e) {
        lines.add("unreadable: " + e);
      }
    }

    /** Sends a line to the command. */
    void type(String line) throws IOException {
      process.outputWriter().write(line + "\n");
      process.outputWriter().flush();
    }

    /** Waits for the next line of the output. */
    String next() throws InterruptedException {
      String line = lines.poll(DEADLINE_SECONDS, TimeUnit.SECONDS);
      assertNotNull(line, "etcdctl says nothing more");
      return line;
    }

    /** Waits for the next lines of the output. Returns them as one line. */
    String next(int count) throws InterruptedException {
      StringBuilder all = new StringBuilder(next());
      for (int i = 1; i < count; i++) {
        all.append(' ').append(next());
      }
      return all.toString();
    }

    /** Returns true if the command runs and has no further output. */
    boolean isSilent() {
      return lines.isEmpty() && process.isAlive();
    }

    /** Sends SIGTERM and waits until the command has ended cleanly. */
    void terminate() throws InterruptedException {
      // Process.destroy also closes the pipes, and etcdctl would die of its next line, with its
      // lock.
      process.toHandle().destroy();
      assertTrue(process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS), "etcdctl does not end");
    }

    /** Sends SIGKILL and waits until the command has ended. */
    void kill() {
      Command.kill(process);
    }

    @Override
    public void close() {
      kill();
    }
  }
}
