package io.metastore.app.tls;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.metastore.core.tls.KeyFiles;
import io.metastore.support.Etcd;
import io.metastore.support.Installed;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.SSLException;

/**
 * Runner of etcdctl, curl and jetcd over TLS. A result is the exit code and the output; jetcd has
 * the exit code 0 or 1, too.
 *
 * @param url address of the server
 * @param authority file with the authority of the server
 * @param client certificate of the clients; empty for none
 */
record TlsClients(String url, Path authority, Optional<KeyFiles> client) {
  private static final ByteSequence KEY = ByteSequence.from("a", StandardCharsets.UTF_8);

  private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
  private static final Path CURL = Path.of("/usr/bin/curl");

  /** Creates clients with a certificate. */
  TlsClients(String url, Path authority, KeyFiles client) {
    this(url, authority, Optional.of(client));
  }

  private static String run(List<String> command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() + " " + output.strip();
  }

  String etcdctl(String... arguments) throws IOException, InterruptedException {
    Installed.require(ETCDCTL, "etcd-client");
    List<String> command = new ArrayList<>();
    command.add(ETCDCTL.toString());
    command.add("--endpoints=" + url);
    command.addAll(Etcd.PATIENT_ETCDCTL);
    command.add("--cacert=" + authority);
    client.ifPresent(
        own -> {
          command.add("--cert=" + own.certificate());
          command.add("--key=" + own.key());
        });
    command.addAll(List.of(arguments));
    return run(command);
  }

  /** Requests the health of the server. */
  String curl() throws IOException, InterruptedException {
    return get("/health");
  }

  /** Requests a path, with more options of curl. */
  String get(String path, String... options) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("--cacert", authority.toString()));
    client.ifPresent(
        own -> {
          arguments.addAll(List.of("--cert", own.certificate().toString()));
          arguments.addAll(List.of("--key", own.key().toString()));
        });
    arguments.add(url + path);
    arguments.addAll(List.of(options));
    return curl(arguments.toArray(String[]::new));
  }

  /** Reads a key with jetcd. */
  String jetcd() throws SSLException, InterruptedException {
    try (Client connected =
        Client.builder()
            .endpoints(url)
            .waitForReady(false)
            .retryMaxAttempts(1)
            .sslContext(this::configure)
            .build()) {
      return "0 " + connected.getKVClient().get(KEY).get().getCount();
    } catch (ExecutionException e) {
      StringJoiner causes = new StringJoiner(", ");
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        causes.add(cause.toString());
      }
      return "1 " + causes;
    }
  }

  private void configure(SslContextBuilder tls) {
    tls.trustManager(authority.toFile());
    client.ifPresent(own -> tls.keyManager(own.certificate().toFile(), own.key().toFile()));
  }

  static String curl(String... arguments) throws IOException, InterruptedException {
    Installed.require(CURL, "curl");
    List<String> command = new ArrayList<>(List.of(CURL.toString(), "-sSf"));
    command.addAll(List.of(arguments));
    return run(command);
  }
}
