package io.metastore.app.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.app.auth.TokenKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuthSettingsTest {
  @TempDir private Path folder;

  private static AuthOptions options(String token) throws ConfigException {
    return ServerConfig.of(Map.of("auth-token", List.of(token)), Map.of()).service().auth();
  }

  private static void refused(String reason, String token) {
    ConfigException refusal = assertThrows(ConfigException.class, () -> options(token));
    assertEquals("--auth-token=" + token + ": " + reason, refusal.getMessage());
  }

  @Test
  void defaultsAreThoseOfTheFlags() throws Exception {
    assertEquals(
        new AuthOptions(Optional.empty(), 10, 60, Optional.empty(), Optional.empty()),
        options("simple"));
    assertEquals(options("simple"), AuthOptions.defaults());
  }

  @Test
  void aRootPasswordThatWouldHaveNoEffectIsAMistake() throws Exception {
    for (Map<String, String> variables :
        List.of(
            Map.of("METASTORE_INITIAL_ROOT_PASSWORD_FILE", ""),
            Map.of("METASTORE_INITIAL_ROOT_PASSWORD", "geheim"),
            Map.of("ETCD_INITIAL_ROOT_PASSWORD", "geheim"),
            Map.of("METASTORE_ROOT_PASSWORD", "geheim"))) {
      String mistake = mistake(Map.of(), variables).orElseThrow();
      assertTrue(mistake.startsWith(variables.keySet().iterator().next()), mistake);
      assertFalse(mistake.contains("geheim"), mistake);
    }
    assertTrue(mistake(Map.of("initial-root-password-file", List.of("")), Map.of()).isPresent());
    Path file = Files.writeString(folder.resolve("m.yaml"), "initial-root-password-file:\n");
    assertTrue(mistake(Map.of("config-file", List.of(file.toString())), Map.of()).isPresent());
    assertEquals(Optional.empty(), mistake(Map.of(), Map.of("ETCD_ROOT_PASSWORD", "of Bitnami")));
    assertEquals(Optional.empty(), mistake(Map.of(), Map.of("ETCDCTL_ROOT_PASSWORD", "a script")));
  }

  private static Optional<String> mistake(
      Map<String, List<String>> flags, Map<String, String> variables) throws ConfigException {
    return ServerConfig.of(flags, variables).service().auth().rootPasswordMistake();
  }

  @Test
  void theLifetimeOfTokensReachesTheMember() throws Exception {
    assertEquals(Duration.ofMinutes(5), ServerConfig.of(Map.of(), Map.of()).tuning().tokenTtl());
    ServerConfig config = ServerConfig.of(Map.of("auth-token-ttl", List.of("7")), Map.of());
    assertEquals(Duration.ofSeconds(7), config.tuning().tokenTtl());
  }

  @Test
  void signedTokensNeedAMethodAndAKey() throws Exception {
    Path file = Files.writeString(folder.resolve("key"), "secret");
    TokenKey key = options("jwt,sign-method=HS256,priv-key=" + file).tokenKey().orElseThrow();
    assertEquals("HS256", key.method());
    assertEquals(Duration.ofMinutes(5), key.ttl());
    String hour = "jwt,ttl=1h,priv-key=" + file + ",sign-method=HS256";
    assertEquals(Duration.ofHours(1), options(hour).tokenKey().orElseThrow().ttl());
    refused("must be simple, or jwt with options", "none");
    refused(
        "sign-method must be one of HS256, HS384, HS512, RS256, RS384, RS512, PS256, PS384, PS512,"
            + " ES256, ES384, ES512, EdDSA",
        "jwt,priv-key=" + file);
    refused("must name the file of a key, priv-key", "jwt,sign-method=RS256");
    refused("must name the file of a key, priv-key", "jwt,sign-method=HS256,pub-key=" + file);
    refused(
        "must have options name=value with the names [priv-key, pub-key, sign-method, ttl]",
        "jwt,sign-method=RS256,private=x");
    refused("must have each option once, ttl", "jwt,sign-method=RS256,ttl=1m,ttl=2m");
    refused(
        file + ": contains no private key of type RSA in PEM format",
        "jwt,sign-method=RS256,priv-key=" + file);
    refused(
        folder.resolve("none") + ": there is no such file",
        "jwt,sign-method=HS256,priv-key=" + folder.resolve("none"));
  }
}
