package io.metastore.app.auth;

import static java.util.function.Predicate.not;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.core.auth.AuthState;
import io.metastore.core.auth.AuthStore;
import io.metastore.core.auth.Identity;
import io.metastore.core.auth.Tokens;
import io.metastore.core.auth.token.TokenDigest;
import io.metastore.core.message.AuthStatusResponse;
import io.metastore.core.message.AuthenticateResponse;
import io.metastore.protocol.logging.LogLine;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JSON Web Tokens as etcd makes them: the claims are {@code username}, {@code revision} and {@code
 * exp}. No member stores them, so that they outlive restarts and are valid for every server with
 * the same key. Every change of users or roles makes all earlier tokens stale, because nobody could
 * revoke them otherwise (behaviour 67 of the contract; etcd {@code server/auth/jwt.go}).
 *
 * <p>As in etcd, a stale token may still administer, so that one login serves for several changes.
 * The further claim {@code credential} ends that when the user's password is replaced.
 *
 * <p>The claim {@code jti} makes each token unique, so that one can end without the others. Members
 * remember the ended ones only in memory.
 *
 * <p>Thread-safe. A signature takes up to a millisecond of processor time on the calling thread.
 */
public final class SignedTokens implements Tokens {
  private static final Logger LOG = LoggerFactory.getLogger(SignedTokens.class);

  private static final String USER = "username";
  private static final String REVISION = "revision";
  private static final String CREDENTIAL = "credential";

  /** Maximum number of verified tokens whose signature is not verified again. */
  private static final int VERIFIED_MAX = 10_000;

  private final AuthStore auth;
  private final TokenKey key;
  private final InstantSource clock;
  private final Cache<ByteString, Claims> verified =
      CacheBuilder.newBuilder().maximumSize(VERIFIED_MAX).build();

  /**
   * Contents of a token whose signature is right.
   *
   * @param id see {@link #idOf}
   */
  private record Claims(
      String id, Identity identity, @Nullable String credential, Instant start, Instant end) {
    boolean isValidAt(Instant time) {
      return time.isBefore(end) && !time.isBefore(start);
    }
  }

  /** Creates the tokens of a store's users. */
  public SignedTokens(AuthStore auth, TokenKey key, InstantSource clock) {
    this.auth = auth;
    this.key = key;
    this.clock = clock;
  }

  @Override
  public CompletableFuture<Identity> identify(String token) {
    ByteString digest = TokenDigest.of(token);
    Claims claims = verified.getIfPresent(digest);
    if (claims == null) {
      try {
        claims = verify(token);
      } catch (JoseException | InvalidJwtException | MalformedClaimException e) {
        LogLine.debug(LOG).addKeyValue("because", e.getMessage()).log("refusing a token");
        return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN));
      }
      verified.put(digest, claims);
    }
    if (!claims.isValidAt(clock.instant()) || auth.hasEnded(claims.id())) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN));
    }
    Identity identity = claims.identity();
    AuthState state = auth.state();
    if (identity.revision() < state.revision()
        && claims.credential() != null
        && credential(state, identity.user())
            .filter(not(claims.credential()::equals))
            .isPresent()) {
      return CompletableFuture.failedFuture(MetastoreException.of(ErrorCode.AUTH_OLD_REVISION));
    }
    return identity.revision() <= state.revision()
        ? CompletableFuture.completedFuture(identity)
        : afterChange(identity);
  }

  /** Returns a digest of a user's hash. It allows no guesses, because it does not show the salt. */
  private static Optional<String> credential(AuthState state, String user) {
    return state
        .user(user)
        .map(known -> TokenDigest.of(known.getPassword().toStringUtf8()))
        .map(digest -> HexFormat.of().formatHex(digest.toByteArray(), 0, Long.BYTES));
  }

  /** Waits until this member knows the users and roles for which a token was made. */
  private CompletableFuture<Identity> afterChange(Identity identity) {
    return auth.currentState()
        .thenApply(
            state -> {
              if (identity.revision() > state.revision()) {
                // The token is of another cluster, or of this one before its data was restored.
                throw MetastoreException.of(ErrorCode.AUTH_OLD_REVISION);
              }
              return identity;
            });
  }

  private Claims verify(String token)
      throws JoseException, InvalidJwtException, MalformedClaimException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmConstraints(
        new AlgorithmConstraints(AlgorithmConstraints.ConstraintType.PERMIT, key.method()));
    signature.setDoKeyValidation(false); // etcd accepts short keys, too
    signature.setCompactSerialization(token);
    signature.setKey(key.verifying());
    if (!signature.verifySignature()) {
      throw new JoseException("the signature is wrong");
    }
    JwtClaims claims = JwtClaims.parse(signature.getPayload());
    String user = claims.getClaimValue(USER, String.class);
    Number revision = claims.getClaimValue(REVISION, Number.class);
    if (user == null || revision == null || revision.longValue() <= 0) {
      throw new JoseException("the token has no " + USER + " or no " + REVISION);
    }
    NumericDate start = claims.getNotBefore();
    NumericDate end = claims.getExpirationTime();
    return new Claims(
        idOf(token),
        // The tokens of a user share its name, which may be long.
        new Identity(user.intern(), revision.longValue(), true),
        claims.getClaimValue(CREDENTIAL, String.class),
        start == null ? Instant.MIN : Instant.ofEpochSecond(start.getValue()),
        end == null ? Instant.MAX : Instant.ofEpochSecond(end.getValue()));
  }

  @Override
  public CompletableFuture<AuthenticateResponse> issueToken(
      String user, long checkedRevision, Duration timeout) {
    String token;
    try {
      token = sign(user, checkedRevision);
    } catch (JoseException e) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the key for tokens was checked at the start", e));
    } catch (MetastoreException e) {
      return CompletableFuture.failedFuture(e);
    }
    return auth.status().thenApply(status -> response(token, checkedRevision, status));
  }

  @Override
  public CompletableFuture<Void> endToken(String token, Duration timeout) {
    return auth.endToken(idOf(token), timeout);
  }

  /** Returns a digest of the signed part. A holder can change the signature, and keep it valid. */
  private static String idOf(String token) {
    String signed = token.substring(0, token.lastIndexOf('.'));
    return HexFormat.of().formatHex(TokenDigest.of(signed).toByteArray());
  }

  private String sign(String user, long revision) throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setGeneratedJwtId();
    claims.setClaim(USER, user);
    claims.setClaim(REVISION, revision);
    credential(auth.state(), user).ifPresent(digest -> claims.setClaim(CREDENTIAL, digest));
    claims.setExpirationTime(
        NumericDate.fromSeconds(clock.instant().plus(key.ttl()).getEpochSecond()));
    JsonWebSignature signature = new JsonWebSignature();
    signature.setAlgorithmHeaderValue(key.method());
    signature.setHeader("typ", "JWT");
    signature.setDoKeyValidation(false);
    signature.setKey(
        key.signing().orElseThrow(() -> MetastoreException.of(ErrorCode.TOKEN_KEY_ONLY_VERIFIES)));
    signature.setPayload(claims.toJson());
    return signature.getCompactSerialization();
  }

  private static AuthenticateResponse response(
      String token, long checkedRevision, AuthStatusResponse status) {
    if (!status.getEnabled()) {
      throw MetastoreException.of(ErrorCode.AUTH_NOT_ENABLED);
    }
    if (status.getAuthRevision() != checkedRevision) {
      throw MetastoreException.of(ErrorCode.AUTH_OLD_REVISION);
    }
    return AuthenticateResponse.newBuilder().setHeader(status.getHeader()).setToken(token).build();
  }
}
