package io.metastore.app.kubernetes;

import io.metastore.app.Command;
import io.metastore.app.Programs;
import io.metastore.app.ServerProcess;
import io.metastore.app.tls.Authority;
import io.metastore.core.tls.KeyFiles;
import io.metastore.testkit.network.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Real kube-apiserver on loopback, without controllers and nodes. It is ready when {@link #start}
 * returns. Its folder is a home with {@code .kube/config}, so kubectl and helm find the server if
 * {@link Programs} runs them there.
 */
public final class ApiServer implements AutoCloseable {
  private final Path folder;
  private final Process process;

  private ApiServer(Path folder, Process process) {
    this.folder = folder;
    this.process = process;
  }

  /**
   * Starts a server, and waits until it is ready.
   *
   * @param folder folder for its files, which is created
   * @param endpoints client URLs of the store
   * @param flags more flags, such as {@code --etcd-cafile}
   */
  public static ApiServer start(Path folder, List<String> endpoints, String... flags)
      throws IOException, InterruptedException {
    Programs.require("kubectl");
    Files.createDirectories(folder.resolve(".kube"));
    Authority authority = new Authority(folder, "kubernetes-ca");
    KeyFiles serving = authority.member("kube-apiserver");
    KeyFiles accounts = authority.client("service-accounts");
    String token = UUID.randomUUID().toString();
    Path tokens = Files.writeString(folder.resolve("tokens"), token + ",test,1,system:masters\n");
    int port = FreePorts.next();
    Files.writeString(
        folder.resolve(".kube/config"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        clusters: [{name: test, cluster: {server: '%s', certificate-authority: '%s'}}]
        users: [{name: test, user: {token: '%s'}}]
        contexts: [{name: test, context: {cluster: test, user: test}}]
        """
            .formatted("https://127.0.0.1:" + port, authority.certificate(), token));
    List<String> all =
        new ArrayList<>(
            List.of(
                "--etcd-servers=" + String.join(",", endpoints),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                // The reconciler refuses a loopback address.
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + serving.certificate(),
                "--tls-private-key-file=" + serving.key(),
                "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=10.96.0.0/16",
                "--service-account-issuer=https://kubernetes.invalid",
                "--service-account-key-file=" + accounts.certificate(),
                "--service-account-signing-key-file=" + accounts.key(),
                // No controller creates the default account that this plug-in wants for a pod.
                "--disable-admission-plugins=ServiceAccount"));
    all.addAll(List.of(flags));
    Process process =
        Programs.start(folder.resolve("log"), "kube-apiserver", all.toArray(String[]::new));
    ApiServer server = new ApiServer(folder, process);
    server.awaitReady();
    return server;
  }

  private void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(ServerProcess.DEADLINE_SECONDS);
    while (tryKubectl("get", "--raw=/readyz").exitCode() != 0
        || tryKubectl("get", "--raw=/api/v1/namespaces/default").exitCode() != 0) {
      if (process.waitFor(1, TimeUnit.SECONDS) || System.nanoTime() > deadline) {
        close();
        throw new IllegalStateException("kube-apiserver does not get ready: " + log());
      }
    }
  }

  /** Returns the configuration of an administrator, for {@code --kubeconfig}. */
  public Path kubeconfig() {
    return folder.resolve(".kube/config");
  }

  /** Runs kubectl, which must succeed, and returns its standard output. */
  public String kubectl(String... arguments) throws IOException, InterruptedException {
    return Programs.output(folder, "kubectl", arguments);
  }

  /** Runs kubectl, which may fail. */
  public Command tryKubectl(String... arguments) throws IOException, InterruptedException {
    return Programs.run(folder, "kubectl", arguments);
  }

  /** Runs helm, which must succeed, and returns its standard output. */
  public String helm(String... arguments) throws IOException, InterruptedException {
    return Programs.output(folder, "helm", arguments);
  }

  /** Returns the log of the server so far. */
  public String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  @Override
  public void close() {
    Command.kill(process);
  }
}
