package io.metastore.app.grpc;

import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.app.account.CallMeter;
import io.metastore.app.auth.Logins;
import io.metastore.core.auth.Identity;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;

/**
 * User and password in place of a token, as in HTTP's scheme Basic (ADR 101). A token needs a
 * quorum, but the reports about the cluster matter most without one. Stateless.
 */
final class BasicCredentials {
  private static final String SCHEME = "Basic ";

  private BasicCredentials() {}

  /** Returns true if the value of a header has this scheme. */
  static boolean areIn(String header) {
    return header.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /** Checks the password in such a header, within the limits of failed logins. */
  static CompletableFuture<Identity> identify(String header, Logins logins, CallMeter call) {
    String[] parts = decode(header.substring(SCHEME.length()).strip()).split(":", 2);
    if (parts.length < 2) {
      throw MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN);
    }
    Runnable requireWanted =
        () -> {
          if (call.hasLeft()) {
            throw MetastoreException.of(ErrorCode.CANCELED);
          }
        };
    return logins.verify(parts[0], parts[1], AuthService.client(call), requireWanted);
  }

  private static String decode(String encoded) {
    try {
      return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw MetastoreException.of(ErrorCode.INVALID_AUTH_TOKEN);
    }
  }
}
