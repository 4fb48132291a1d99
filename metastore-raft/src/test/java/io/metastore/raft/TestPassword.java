package io.metastore.raft;

import io.metastore.raft.options.RootPassword;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Password of root with a hash that stands in for bcrypt, which this module lacks. */
public record TestPassword(Optional<String> own) implements RootPassword {
  private static final String SALT = "s".repeat(SALT_BYTES);

  /** Returns the hash that a store has for a password. */
  public static byte[] stored(String password) {
    return (SALT + password.hashCode()).getBytes(StandardCharsets.UTF_8);
  }

  /** Returns that hash as a command has it. */
  public static String inCommand(String password) {
    return Base64.getEncoder().encodeToString(stored(password));
  }

  @Override
  public Optional<byte[]> hash(String password, byte[] salt) {
    return Optional.of(stored(password));
  }
}
