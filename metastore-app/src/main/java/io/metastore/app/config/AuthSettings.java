package io.metastore.app.config;

import static io.metastore.app.config.value.Setting.Group.AUTH;

import io.metastore.app.auth.TokenKey;
import io.metastore.app.config.value.Parsers;
import io.metastore.app.config.value.Setting;
import io.metastore.app.config.value.Setting.Parser;
import io.metastore.app.config.value.Setting.Refusal;
import io.metastore.core.tls.SignatureKeys;
import io.metastore.core.tls.TlsException;
import io.metastore.raft.options.TuningOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Table of the settings for the authentication of clients. */
final class AuthSettings {
  private static final String SIMPLE = "simple";
  private static final String JWT = "jwt";

  private static final String METHOD = "sign-method";
  private static final String PUBLIC_KEY = "pub-key";
  private static final String PRIVATE_KEY = "priv-key";
  private static final String TTL = "ttl";
  private static final Set<String> JWT_OPTIONS =
      new TreeSet<>(Set.of(METHOD, PUBLIC_KEY, PRIVATE_KEY, TTL));

  private static final Duration JWT_TTL_DEFAULT = Duration.ofMinutes(5);

  /**
   * Variables such as ETCD_ROOT_PASSWORD belong to scripts that add root through the open store.
   */
  private static final Pattern ROOT_PASSWORD =
      Pattern.compile("(?i)^(?!ETCD(?!_INITIAL_)).*root.?pass");

  static final Setting<Path> ROOT_PASSWORD_FILE =
      new Setting<>(
          "initial-root-password-file",
          AUTH,
          "path",
          "",
          Parsers.path(),
          "File whose only line is the password of the user root. If authentication is off, the"
              + " member turns it on with this password before it serves a client. Give it to all"
              + " members. Default: none");
  static final Setting<Optional<TokenKey>> AUTH_TOKEN =
      new Setting<>(
          "auth-token",
          AUTH,
          "kind",
          SIMPLE,
          tokenKey(),
          "Kind of authentication token: simple, a random token that all members store, or"
              + " jwt,sign-method=RS256,priv-key=<path>,pub-key=<path>,ttl=5m, a signed token.");
  static final Setting<Integer> AUTH_TOKEN_TTL =
      new Setting<>(
          "auth-token-ttl",
          AUTH,
          "seconds",
          Long.toString(TuningOptions.DEFAULTS.tokenTtl().toSeconds()),
          Parsers.number(1, 1_000_000_000),
          "Time for which a simple token is valid after its last use, in seconds.");
  static final Setting<Integer> BCRYPT_COST =
      new Setting<>(
          "bcrypt-cost",
          AUTH,
          "number",
          "10",
          Parsers.number(4, 31),
          "Cost of the hashes of new passwords, 4 to 31; each step doubles the work.");
  static final Setting<Integer> MAX_FAILED_LOGINS =
      new Setting<>(
          "max-failed-logins",
          AUTH,
          "count",
          "60",
          Parsers.number(0, 1_000_000),
          "Failed logins per minute of one user, and of one address, after which the addresses that"
              + " have failed are refused; 0 for no limit.");

  static final List<Setting<?>> ALL =
      List.of(ROOT_PASSWORD_FILE, AUTH_TOKEN, AUTH_TOKEN_TTL, BCRYPT_COST, MAX_FAILED_LOGINS);

  private AuthSettings() {}

  static AuthOptions options(Resolution found) throws ConfigException {
    return new AuthOptions(
        found.get(AUTH_TOKEN),
        found.get(BCRYPT_COST),
        found.get(MAX_FAILED_LOGINS),
        found.optional(ROOT_PASSWORD_FILE),
        found.present(ROOT_PASSWORD_FILE) ? Optional.empty() : rootPasswordMistake(found));
  }

  /** Finds an empty, misspelt or ignored setting for root's password. Never shows its value. */
  private static Optional<String> rootPasswordMistake(Resolution found) {
    return found.typed().keySet().stream()
        .filter(ROOT_PASSWORD.asPredicate())
        .sorted()
        .findFirst()
        .map(
            name ->
                ("%s is empty or has no effect, so the store would be open to everybody; set %s to"
                        + " a file with root's password, or remove %s")
                    .formatted(name, ROOT_PASSWORD_FILE.name(), name));
  }

  /** Returns a parser of {@code simple} and {@code jwt,name=value,...}, which reads the keys. */
  private static Parser<Optional<TokenKey>> tokenKey() {
    return text -> {
      if (text.equals(SIMPLE)) {
        return Optional.empty();
      }
      String[] parts = text.split(",", -1);
      if (!parts[0].equals(JWT)) {
        throw new Refusal("must be simple, or jwt with options");
      }
      Map<String, String> options = new HashMap<>();
      for (String part : List.of(parts).subList(1, parts.length)) {
        String[] pair = part.split("=", -1);
        if (pair.length != 2 || !JWT_OPTIONS.contains(pair[0])) {
          throw new Refusal("must have options name=value with the names " + JWT_OPTIONS);
        }
        if (options.put(pair[0], pair[1]) != null) {
          throw new Refusal("must have each option once, " + pair[0]);
        }
      }
      return Optional.of(tokenKey(options));
    };
  }

  private static TokenKey tokenKey(Map<String, String> options) throws Refusal {
    String method = options.getOrDefault(METHOD, "");
    if (!TokenKey.METHODS.contains(method)) {
      throw new Refusal(METHOD + " must be one of " + String.join(", ", TokenKey.METHODS));
    }
    SignatureKeys.Files files =
        new SignatureKeys.Files(path(options, PUBLIC_KEY), path(options, PRIVATE_KEY));
    if (files.privateKey().isEmpty()
        && (files.publicKey().isEmpty() || TokenKey.isSecret(method))) {
      throw new Refusal("must name the file of a key, " + PRIVATE_KEY);
    }
    String ttl = options.getOrDefault(TTL, "");
    try {
      return TokenKey.read(
          method,
          files,
          ttl.isEmpty() ? JWT_TTL_DEFAULT : Parsers.duration(Duration.ofSeconds(1)).parse(ttl));
    } catch (TlsException e) {
      throw new Refusal(String.valueOf(e.getMessage()));
    }
  }

  private static Optional<Path> path(Map<String, String> options, String name) throws Refusal {
    String text = options.getOrDefault(name, "");
    return text.isEmpty() ? Optional.empty() : Optional.of(Parsers.path().parse(text));
  }
}
