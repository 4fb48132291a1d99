package io.metastore.app.auth;

import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.PasswordText;
import io.metastore.tools.terminal.StandardStreams;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * File with the password of root. A regular file is read at each use, because a secret may be
 * renewed. A pipe is read once. Thread-safe.
 */
public final class PasswordFile {
  private final @Nullable Path path;
  private final String mistake;
  private final Object lock = new Object();
  // Written under the lock. Null until the file has been read.
  private volatile byte @Nullable [] content;

  /** Names the file, and does not read it yet. */
  public PasswordFile(Path path) {
    this(path, "");
  }

  private PasswordFile(@Nullable Path path, String mistake) {
    this.path = path;
    this.mistake = mistake;
  }

  /** Returns a file that the operator meant to name. It refuses with the mistake. */
  public static PasswordFile unnamed(String mistake) {
    return new PasswordFile(null, mistake);
  }

  /**
   * Returns the first line, to prove a password that root has already. Blocks.
   *
   * @throws StartException if the file cannot be read as text
   */
  public String password() throws StartException {
    try {
      return StandardStreams.firstLine(open());
    } catch (IOException | CommandFailure e) {
      throw refusal(e);
    }
  }

  /**
   * Returns the password that root may be given, by the rules of {@link PasswordText}. Blocks.
   *
   * @throws StartException if the file cannot be read, or has anything but a usable password
   */
  public String newPassword() throws StartException {
    try {
      String text = PasswordText.read(open(), "");
      if (text.getBytes(StandardCharsets.UTF_8).length > Passwords.PASSWORD_BYTES_MAX) {
        throw refusal("has a password of more than " + Passwords.PASSWORD_BYTES_MAX + " bytes");
      }
      return text;
    } catch (IOException | CommandFailure e) {
      throw refusal(e);
    }
  }

  /** Returns true if reading it cannot wait for a writer. */
  boolean isRegular() {
    return path != null && Files.isRegularFile(path);
  }

  private InputStream open() throws IOException, StartException {
    if (path == null) {
      throw new StartException(mistake);
    }
    synchronized (lock) {
      if (content == null || isRegular()) {
        try (InputStream in = Files.newInputStream(path)) {
          content = in.readNBytes(PasswordText.BYTES_MAX + 1);
        }
      }
      return new ByteArrayInputStream(content);
    }
  }

  private StartException refusal(Exception cause) {
    return refusal(
        cause instanceof IOException failure
            ? "cannot be read: " + FileErrors.describe(failure).replace(path + ": ", "")
            : String.valueOf(cause.getMessage()));
  }

  private StartException refusal(String reason) {
    return new StartException("initial-root-password-file", String.valueOf(path), reason);
  }

  /** Returns the password; empty if there is none, or if it would have to come through a pipe. */
  Optional<String> withoutWaiting() {
    try {
      return content != null || isRegular() ? Optional.of(password()) : Optional.empty();
    } catch (StartException unusable) {
      return Optional.empty(); // InitialRoot reports the reason
    }
  }
}
