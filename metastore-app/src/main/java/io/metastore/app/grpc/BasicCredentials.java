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
 * User and password in place of a token, as in HTTP's scheme Basic (ADR 100). A token needs a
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
    String[] parts = split(header);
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

  /** Returns the name in such a header, which proves nothing. */
  static String claimedUser(String header) {
    return split(header)[0];
  }

  /** Returns the name and the password; only one element if the header is malformed. */
  private static String[] split(String header) {
    try {
      byte[] pair = Base64.getDecoder().decode(header.substring(SCHEME.length()).strip());
      return new String(pair, StandardCharsets.UTF_8).split(":", 2);
    } catch (IllegalArgumentException e) {
      return new String[] {""};
    }
  }
}
