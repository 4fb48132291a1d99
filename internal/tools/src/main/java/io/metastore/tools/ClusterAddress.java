package io.metastore.tools;

import io.metastore.api.ConnectOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Options for the connection to one of two clusters.
 *
 * @param prefix prefix of the options' names
 * @param urls client URLs, separated by commas
 * @param user name and password, separated by a colon
 */
record ClusterAddress(
    String prefix,
    String urls,
    @Nullable String user,
    @Nullable Path authorities,
    @Nullable Path certificate,
    @Nullable Path key) {
  /**
   * Returns the options of the connection.
   *
   * @throws ParameterException if they cannot be used
   */
  ConnectOptions connection(CommandLine command) {
    try {
      ConnectOptions options = ConnectOptions.to(urls.split(","));
      if (authorities != null) {
        options = options.trusting(authorities);
      }
      if (certificate != null && key != null) {
        options = options.identifiedBy(certificate, key);
      } else if (certificate != null || key != null) {
        throw new ParameterException(
            command, "--" + prefix + "-cert and --" + prefix + "-key must be given together");
      }
      if (user == null) {
        return options;
      }
      int colon = user.indexOf(':');
      if (colon < 1) {
        throw new ParameterException(
            command, "--" + prefix + "-user needs a name and a password: <name>:<password>");
      }
      return options.asUser(user.substring(0, colon), user.substring(colon + 1));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, "--" + prefix + "=" + urls + ": " + e.getMessage());
    }
  }
}
