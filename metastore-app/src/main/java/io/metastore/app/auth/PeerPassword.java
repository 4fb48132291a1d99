package io.metastore.app.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.IllegalBCryptFormatException;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.metastore.raft.options.RootPassword;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Password of root, with which a server gets the peer key of its cluster. Thread-safe.
 *
 * @param file empty if the server only checks the passwords of others
 */
public record PeerPassword(Optional<PasswordFile> file) implements RootPassword {
  private static final int HASH_BYTES = 60;

  @Override
  public Optional<String> own() {
    return file.flatMap(PasswordFile::withoutWaiting);
  }

  @Override
  public Optional<byte[]> hash(String password, byte[] salt) {
    // The parser wants a whole hash. A dot is the digit 0 of bcrypt's Base64.
    byte[] whole = Arrays.copyOf(salt, HASH_BYTES);
    Arrays.fill(whole, SALT_BYTES, HASH_BYTES, (byte) '.');
    try {
      BCrypt.HashData parts = BCrypt.Version.VERSION_2A.parser.parse(whole);
      return Optional.of(
          BCrypt.with(parts.version, LongPasswordStrategies.truncate(parts.version))
              .hash(parts.cost, parts.rawSalt, password.getBytes(StandardCharsets.UTF_8)));
    } catch (IllegalBCryptFormatException | IllegalArgumentException notBcrypt) {
      return Optional.empty();
    }
  }
}
