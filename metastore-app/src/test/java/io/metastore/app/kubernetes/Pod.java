package io.metastore.app.kubernetes;

import io.metastore.app.Command;
import io.metastore.app.Document;
import io.metastore.app.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Container of a rendered pod, run as a process. Its arguments are the rendered ones, except that
 * folders replace the mounts and a loopback address replaces {@code 0.0.0.0}.
 */
final class Pod implements AutoCloseable {
  private static final int PROBE_MILLIS = 10_000;

  private final Document template;
  private final Document container;
  private final String address;
  private final Path log;
  private final ProcessBuilder command;
  private Process process;

  /**
   * Starts the container.
   *
   * @param root folder with the file {@code hosts}, the secrets, the volumes and the logs
   */
  Pod(Path root, String name, String address, Document template, String... more)
      throws IOException {
    this.template = template;
    this.container = template.at("spec", "containers", 0);
    this.address = address;
    this.log = root.resolve(name + "@" + address + ".log");
    Map<String, String> environment = new HashMap<>();
    for (Document variable : container.list("env")) {
      boolean isName =
          "metadata.name".equals(variable.at("valueFrom", "fieldRef", "fieldPath").value());
      environment.put(variable.text("name"), isName ? name : variable.text("value"));
    }
    Map<String, Path> mounts = new HashMap<>();
    for (Document mount : container.list("volumeMounts")) {
      Path folder = Files.createDirectories(root.resolve(volume(mount.text("name"), name)));
      mounts.put(mount.text("mountPath"), folder);
    }
    environment.replaceAll((variable, value) -> mounted("=" + value, mounts).substring(1));
    List<String> words = new ArrayList<>(container.texts("command"));
    words.set(0, Command.home().resolve("bin").resolve(words.getFirst()).toString());
    for (String argument : container.texts("args")) {
      words.add(
          mounted(expanded(argument, environment), mounts)
              .replace("//0.0.0.0:", "//" + address + ":"));
    }
    words.addAll(List.of(more));
    String hosts = "-Djdk.net.hosts.file=" + root.resolve("hosts");
    environment.put("METASTORE_JAVA_OPTS", ServerProcess.JAVA_OPTIONS + " " + hosts);
    environment.put("METASTORE_JAVA_CLIENT_OPTS", hosts);
    command =
        Command.prepare(root, environment, words.toArray(String[]::new))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(log.toFile()));
    process = command.start();
  }

  /** Returns the name of a secret, or else the name that Kubernetes gives the pod's claim. */
  private String volume(String mount, String pod) {
    return template.list("spec", "volumes").stream()
        .filter(volume -> volume.text("name").equals(mount) && volume.at("secret").exists())
        .map(volume -> volume.text("secret", "secretName"))
        .findFirst()
        .orElse(mount + "-" + pod);
  }

  private static String expanded(String argument, Map<String, String> environment) {
    String result = argument;
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      result = result.replace("$(" + variable.getKey() + ")", variable.getValue());
    }
    return result;
  }

  /** Maps the path in a flag to its folder. The root file system is read-only, so it needs one. */
  private static String mounted(String argument, Map<String, Path> mounts) {
    if (!argument.contains("=/")) {
      return argument;
    }
    return mounts.entrySet().stream()
        .filter(mount -> argument.contains("=" + mount.getKey()))
        .map(mount -> argument.replace("=" + mount.getKey(), "=" + mount.getValue()))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no volume for " + argument));
  }

  Document template() {
    return template;
  }

  String address() {
    return address;
  }

  /** Returns the number of a named port. */
  String port(String name) {
    return container.list("ports").stream()
        .filter(port -> port.text("name").equals(name))
        .map(port -> port.text("containerPort"))
        .findFirst()
        .orElseThrow();
  }

  /** Returns true if a probe, such as {@code readinessProbe}, succeeds. */
  boolean passes(String probe) {
    Document get = container.at(probe, "httpGet");
    URI url = URI.create("http://" + address + ":" + port(get.text("port")) + get.text("path"));
    try {
      HttpURLConnection call = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      call.setConnectTimeout(PROBE_MILLIS);
      call.setReadTimeout(PROBE_MILLIS);
      try {
        return call.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        call.disconnect();
      }
    } catch (IOException notListening) {
      return false;
    }
  }

  /** Starts the container again if it has ended, as the kubelet does. */
  void restartIfEnded() {
    try {
      if (!process.isAlive()) {
        process = command.start();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the container has ended, and returns its exit code. */
  int exitCode() throws InterruptedException {
    if (!process.waitFor(ServerProcess.DEADLINE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("still running: " + log());
    }
    return process.exitValue();
  }

  /** Sends SIGTERM, and waits until the container has ended. */
  void stop() throws InterruptedException {
    process.destroy();
    var _ = exitCode();
  }

  /** Returns the output of all starts. */
  String log() {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    Command.kill(process);
  }
}
