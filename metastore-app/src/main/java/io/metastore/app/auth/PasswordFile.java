package io.metastore.app.auth;

import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.StandardStreams;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * File whose first line is a password, as for the client's {@code --password-file}. It is read when
 * it is first needed, and then never again, because it may be a pipe. One thread uses it at a time.
 */
public final class PasswordFile {
  private final Path path;
  // Null until the file has been read.
  private @Nullable String password;

  /** Names the file, and does not read it yet. */
  public PasswordFile(Path path) {
    this.path = path;
  }

  /**
   * Returns the password. Blocks.
   *
   * @throws StartException if the file cannot be read, or has no usable password
   */
  public String password() throws StartException {
    if (password == null) {
      password = checked(firstLine());
    }
    return password;
  }

  private String firstLine() throws StartException {
    try (InputStream in = Files.newInputStream(path)) {
      return StandardStreams.firstLine(in);
    } catch (IOException e) {
      throw refusal("cannot be read: " + FileErrors.describe(e).replace(path + ": ", ""));
    } catch (CommandFailure e) {
      throw refusal("must be text in UTF-8, with the password on its first line");
    }
  }

  private String checked(String line) throws StartException {
    if (line.isBlank()) {
      throw refusal("has no password on its first line");
    }
    // UTF-16 without a byte order mark is valid UTF-8 with such characters.
    if (line.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
      throw refusal("has a control character in the password; it must be text in UTF-8");
    }
    // Nobody would know to type that space, and root would be locked out.
    if (!line.equals(line.strip())) {
      throw refusal("has a space before or after the password; remove it");
    }
    if (line.getBytes(StandardCharsets.UTF_8).length > Passwords.PASSWORD_BYTES_MAX) {
      throw refusal("has a password of more than " + Passwords.PASSWORD_BYTES_MAX + " bytes");
    }
    return line;
  }

  private StartException refusal(String reason) {
    return new StartException("initial-root-password-file", path.toString(), reason);
  }
}
