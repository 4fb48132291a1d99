package io.metastore.app.config;

import io.metastore.raft.directory.ClusterNote;
import io.metastore.raft.options.StartException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Memory of a member that it has demanded certificates of its clients. A variable that is not set,
 * a misspelt name or a missing file must not open such a member to everybody. Stateless.
 */
public final class CertificateNote {
  private CertificateNote() {}

  /** Refuses to drop the demand, unless the operator says so or demands passwords instead. */
  static void check(Resolution found, ServerConfig config) throws ConfigException {
    Value demand = found.value(TlsFlags.CLIENTS.required);
    boolean meant = demand.given() && !demand.text().isBlank();
    if (!meant
        && !config.service().tls().clients().demandsCertificates()
        && !found.present(AuthSettings.ROOT_PASSWORD_FILE)
        && exists(config.member().dataDirectory())) {
      throw new ConfigException(
          "this member has demanded certificates of its clients, and would now let clients in"
              + " without one; restore --trusted-ca-file. If you mean that, start it once with"
              + " --client-cert-auth=false");
    }
  }

  /** Records the settings of a member that has started. */
  public static void update(ServerConfig config, long cluster) {
    Path directory = config.member().dataDirectory();
    try {
      if (!config.service().tls().clients().demandsCertificates()) {
        ClusterNote.CERTIFICATES.delete(directory);
      } else if (!exists(directory)) {
        ClusterNote.CERTIFICATES.write(directory, cluster, "");
      }
    } catch (IOException e) {
      // A member must start on a full disk. The next start tries again.
      LoggerFactory.getLogger(CertificateNote.class).debug("no note about certificates", e);
    }
  }

  private static boolean exists(Path directory) {
    try {
      return ClusterNote.CERTIFICATES.read(directory).isPresent();
    } catch (StartException e) {
      return false; // The start names what is wrong with the directory.
    }
  }
}
