package io.metastore.raft.options;

import java.net.ProtocolException;
import java.util.Optional;

/** Password of root as a credential on the peer port. Thread-safe; the methods may block. */
public interface RootPassword {
  /** Length of the beginning of a bcrypt hash, which has the version, the cost and the salt. */
  int SALT_BYTES = 29;

  /** For a member that neither has a password nor can check one. */
  RootPassword NONE =
      new RootPassword() {
        @Override
        public Optional<String> own() {
          return Optional.empty();
        }

        @Override
        public Optional<byte[]> hash(String password, byte[] salt) {
          return Optional.empty();
        }
      };

  /** Returns the password in this member's settings; empty if they have no usable one. */
  Optional<String> own();

  /**
   * Checks the cost in the salt that a peer has sent, which has proved nothing yet. A high cost
   * would keep this member busy, and a low one would make the password easy to guess.
   */
  default void requireUsualCost(byte[] salt) throws ProtocolException {}

  /**
   * Returns the bcrypt hash of a password; empty if it cannot be computed.
   *
   * @param salt the first {@link #SALT_BYTES} of a hash, with which the result begins too
   */
  Optional<byte[]> hash(String password, byte[] salt);
}
