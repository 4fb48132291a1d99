package io.metastore.app.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.IllegalBCryptFormatException;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.metastore.raft.options.RootPassword;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Password of root, with which a server gets the peer key of its cluster. Thread-safe.
 *
 * @param file empty if the server only checks the passwords of others
 * @param cost this server's cost of new hashes
 */
public record PeerPassword(Optional<PasswordFile> file, int cost) implements RootPassword {
  private static final int HASH_BYTES = 60;
  private static final int DEFAULT_COST = 10;

  @Override
  public Optional<String> own() {
    return file.flatMap(PasswordFile::withoutWaiting);
  }

  /** Accepts the default cost, this server's, and those between them. */
  @Override
  public void requireUsualCost(byte[] salt) throws ProtocolException {
    int asked = parts(salt).map(parts -> parts.cost).orElse(cost);
    if (asked < Math.min(cost, DEFAULT_COST) || asked > Math.max(cost, DEFAULT_COST)) {
      throw new ProtocolException(
          "the other side wants the password of root hashed at the cost %d; if the cluster uses that cost, start this member with --bcrypt-cost=%d"
              .formatted(asked, asked));
    }
  }

  @Override
  public Optional<byte[]> hash(String password, byte[] salt) {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    return parts(salt)
        .map(
            parts ->
                BCrypt.with(parts.version, LongPasswordStrategies.truncate(parts.version))
                    .hash(parts.cost, parts.rawSalt, bytes));
  }

  private static Optional<BCrypt.HashData> parts(byte[] salt) {
    // The parser wants a whole hash. A dot is the digit 0 of bcrypt's Base64.
    byte[] whole = Arrays.copyOf(salt, HASH_BYTES);
    Arrays.fill(whole, SALT_BYTES, HASH_BYTES, (byte) '.');
    try {
      return Optional.of(BCrypt.Version.VERSION_2A.parser.parse(whole))
          .filter(parts -> parts.cost >= BCrypt.MIN_COST && parts.cost <= BCrypt.MAX_COST);
    } catch (IllegalBCryptFormatException | IllegalArgumentException notBcrypt) {
      return Optional.empty();
    }
  }
}
