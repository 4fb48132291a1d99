package io.metastore.app.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.FakeAuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.tls.SignatureKeys;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

@Tag("long")
final class SignedTokensTest {
  static final List<String> METHODS = TokenKey.METHODS;

  private static final Duration TTL = Duration.ofMinutes(5);

  /** The revision of the fake store is 1. */
  private static final FakeAuthStore STORE =
      new FakeAuthStore(
          AuthStatusResponse.newBuilder().setEnabled(true).setAuthRevision(1).build());

  private static KeyPair rsa;

  @TempDir private Path folder;
  private Instant now = Instant.ofEpochSecond(1_800_000_000);

  private SignedTokens tokens(TokenKey key) {
    return new SignedTokens(STORE, key, () -> now);
  }

  private TokenKey secret(String text) throws Exception {
    Path file = Files.writeString(folder.resolve(text), text);
    return TokenKey.read(
        "HS256", new SignatureKeys.Files(Optional.empty(), Optional.of(file)), TTL);
  }

  private static String issue(SignedTokens tokens) {
    return tokens.issueToken("alice", 1, TTL).join().getToken();
  }

  private static void refused(ErrorCode code, CompletableFuture<?> call) {
    CompletionException thrown = assertThrows(CompletionException.class, call::join);
    assertEquals(code, assertInstanceOf(MetastoreException.class, thrown.getCause()).code());
  }

  /** Makes the pair of keys for all methods with RSA, which takes seconds. */
  @BeforeAll
  static void makeRsaKeys() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    rsa = generator.generateKeyPair();
  }

  private static KeyPair keys(String method) throws Exception {
    if (method.equals("EdDSA")) {
      return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    }
    if (!method.startsWith("ES")) {
      return rsa;
    }
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    int bits = method.equals("ES512") ? 521 : Integer.parseInt(method.substring(2));
    generator.initialize(new ECGenParameterSpec("secp" + bits + "r1"));
    return generator.generateKeyPair();
  }

  /** Writes a pair of keys for a method. */
  private static void writeKeys(String method, Path open, Path secret) throws Exception {
    KeyPair pair = keys(method);
    Files.writeString(open, pem("PUBLIC KEY", pair.getPublic().getEncoded()));
    Files.writeString(secret, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
  }

  private static String pem(String type, byte[] content) {
    String body = Base64.getMimeEncoder().encodeToString(content);
    return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
  }

  @ParameterizedTest
  @FieldSource("METHODS")
  @DisplayName("67: every signature method of etcd; with the public key alone, tokens are verified")
  void tokensOfEveryMethodAreVerified(String method) throws Exception {
    Path open = folder.resolve("open");
    Path secret = folder.resolve("secret");
    writeKeys(method, open, secret);
    SignedTokens both =
        tokens(
            TokenKey.read(
                method, new SignatureKeys.Files(Optional.of(open), Optional.of(secret)), TTL));
    String token = issue(both);
    assertEquals(new Identity("alice", 1, true), both.identify(token).join());
    if (!TokenKey.isSecret(method)) {
      SignedTokens verifying =
          tokens(
              TokenKey.read(
                  method, new SignatureKeys.Files(Optional.of(open), Optional.empty()), TTL));
      assertEquals(new Identity("alice", 1, true), verifying.identify(token).join());
      refused(ErrorCode.TOKEN_KEY_ONLY_VERIFIES, verifying.issueToken("alice", 1, TTL));
    }
  }

  @Test
  @DisplayName("67: the claims of a token are those of etcd, and a random id")
  void claimsAreThoseOfEtcd() throws Exception {
    String[] parts = issue(tokens(secret("s"))).split("\\.", -1);
    assertEquals(3, parts.length);
    assertEquals("{\"alg\":\"HS256\",\"typ\":\"JWT\"}", decoded(parts[0]));
    assertEquals(
        "{\"jti\":\"ID\",\"username\":\"alice\",\"revision\":1,\"exp\":1800000300}",
        decoded(parts[1]).replaceFirst("[\\w-]{22}", "ID"));
  }

  private static String decoded(String part) {
    return new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8);
  }

  @Test
  void tokensOfAnotherKeyOrMethodAndDamagedOnesAreInvalid() throws Exception {
    SignedTokens tokens = tokens(secret("s"));
    String token = issue(tokens);
    refused(ErrorCode.INVALID_AUTH_TOKEN, tokens(secret("other")).identify(token));
    Path file = folder.resolve("s");
    TokenKey longer =
        TokenKey.read("HS512", new SignatureKeys.Files(Optional.empty(), Optional.of(file)), TTL);
    refused(ErrorCode.INVALID_AUTH_TOKEN, tokens.identify(issue(tokens(longer))));
    String unsigned =
        encoded("{\"alg\":\"none\"}") + "." + encoded("{\"username\":\"root\",\"revision\":1}");
    for (String wrong :
        List.of("", "a", "a.b.c", token + "x", token.substring(1), unsigned + ".")) {
      refused(ErrorCode.INVALID_AUTH_TOKEN, tokens.identify(wrong));
    }
  }

  private static String encoded(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  @DisplayName("67: a signed token ends after its time to live, however often it is used")
  void tokensExpire() throws Exception {
    SignedTokens tokens = tokens(secret("s"));
    String token = issue(tokens);
    now = now.plus(TTL).minusSeconds(1);
    assertTrue(tokens.identify(token).join().client());
    now = now.plusSeconds(1);
    refused(ErrorCode.INVALID_AUTH_TOKEN, tokens.identify(token));
    refused(ErrorCode.INVALID_AUTH_TOKEN, tokens(secret("s")).identify(token));
  }

  @Test
  @DisplayName("67: no token is made for an old revision, and none from a later one is accepted")
  void revisionsOfOtherTimesAreRefused() throws Exception {
    SignedTokens tokens = tokens(secret("s"));
    refused(ErrorCode.AUTH_OLD_REVISION, tokens.issueToken("alice", 2, TTL));
    SignedTokens ahead =
        new SignedTokens(
            new FakeAuthStore(
                AuthStatusResponse.newBuilder().setEnabled(true).setAuthRevision(2).build()),
            secret("s"),
            () -> now);
    String later = ahead.issueToken("alice", 2, TTL).join().getToken();
    refused(ErrorCode.AUTH_OLD_REVISION, tokens.identify(later));
  }
}
