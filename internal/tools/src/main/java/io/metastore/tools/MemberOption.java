package io.metastore.tools;

import io.metastore.api.ConnectOptions;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** Options for the connection to a running member, with the names of etcdctl. */
public final class MemberOption {
  private static final String LIST = ",";

  @Spec(Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--endpoints",
      paramLabel = "<url>",
      defaultValue = "http://127.0.0.1:2379",
      description = "Client URL of the member. Default: ${DEFAULT-VALUE}")
  private String endpoint = "";

  @Option(
      names = "--user",
      paramLabel = "<name[:password]>",
      description = "User to log in as, if authentication is on.")
  private @Nullable String user;

  @Option(names = "--password", paramLabel = "<text>", description = "Password of the user.")
  private @Nullable String password;

  @Option(
      names = "--cacert",
      paramLabel = "<file>",
      description = "Authorities that are trusted to sign the member's certificate, as PEM.")
  private @Nullable Path authorities;

  @Option(names = "--cert", paramLabel = "<file>", description = "Client certificate, as PEM.")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "<file>", description = "Key of the certificate, as PEM.")
  private @Nullable Path key;

  /** Creates the options with their defaults; picocli sets them. */
  public MemberOption() {}

  /**
   * Returns the options of the connection.
   *
   * @throws ParameterException if they cannot be used
   */
  public ConnectOptions connection() {
    if (endpoint.contains(LIST)) {
      throw refused(
          "--endpoints must be one member, because members may be at different revisions");
    }
    return connections();
  }

  /**
   * Returns the options of a connection to any of several members.
   *
   * @throws ParameterException if they cannot be used
   */
  ConnectOptions connections() {
    String scheme = authorities != null || certificate != null ? "https://" : "http://";
    String[] urls =
        Arrays.stream(endpoint.split(LIST, -1))
            .map(url -> url.contains("://") ? url : scheme + url)
            .toArray(String[]::new);
    try {
      ConnectOptions options = ConnectOptions.to(urls);
      if (authorities != null) {
        options = options.trusting(authorities);
      }
      if (certificate != null && key != null) {
        options = options.identifiedBy(certificate, key);
      } else if (certificate != null || key != null) {
        throw refused("--cert and --key must be given together");
      }
      return user == null ? options : as(user, options);
    } catch (IllegalArgumentException e) {
      throw refused("--endpoints=" + endpoint + ": " + e.getMessage());
    }
  }

  private ConnectOptions as(String login, ConnectOptions options) {
    int colon = login.indexOf(':');
    if (password != null) {
      return options.asUser(login, password);
    }
    if (colon < 0) {
      throw refused("--user needs a password: --user=" + login + ":<password>, or --password");
    }
    return options.asUser(login.substring(0, colon), login.substring(colon + 1));
  }

  private ParameterException refused(String reason) {
    return new ParameterException(spec.commandLine(), reason);
  }
}
