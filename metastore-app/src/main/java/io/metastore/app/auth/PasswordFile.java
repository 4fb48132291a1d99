package io.metastore.app.auth;

import io.metastore.protocol.logging.LogLine;
import io.metastore.raft.options.FileErrors;
import io.metastore.raft.options.StartException;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.StandardStreams;
import io.metastore.tools.terminal.StrayCharacters;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File whose first line is a password, as for the client's {@code --password-file}. It is read when
 * it is first needed, and then never again, because it may be a pipe. One thread uses it at a time.
 */
public final class PasswordFile {
  private static final Logger LOG = LoggerFactory.getLogger(PasswordFile.class);
  private static final int REST_BYTES_MAX = 4096;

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
      StrayCharacters.in(password).ifPresent(stray -> warn("the password includes " + stray));
    }
    return password;
  }

  /** Returns true if there is no such file. */
  public boolean isMissing() {
    return Files.notExists(path);
  }

  /** Returns true if reading it cannot wait for a writer. */
  boolean isRegular() {
    return Files.isRegularFile(path);
  }

  private void warn(String doubt) {
    LogLine.warn(LOG).addKeyValue("initial-root-password-file", path).log(doubt);
  }

  private String firstLine() throws StartException {
    try (InputStream in = Files.newInputStream(path)) {
      String line = StandardStreams.firstLine(in);
      // A pipe may stay open.
      if (isRegular()
          && !new String(in.readNBytes(REST_BYTES_MAX), StandardCharsets.UTF_8).isBlank()) {
        warn("the file has several lines, and only the first one is the password");
      }
      return line;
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
