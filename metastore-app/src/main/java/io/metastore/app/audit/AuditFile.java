package io.metastore.app.audit;

import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RolloverFailure;
import io.metastore.api.file.PrivateFiles;
import io.metastore.api.file.UnixFile;
import io.metastore.app.config.AuditOptions;
import io.metastore.raft.directory.ForeignLinks;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * File of the audit log, which Logback rotates. Logback's appender does not write it, because that
 * appender hides failed writes and leaves half a line on a full disk. Belongs to one thread.
 */
final class AuditFile implements AuditTarget {
  // S_IFMT and S_IFIFO in the mode of a file.
  private static final int TYPE_BITS = 0xF000;
  private static final int TYPE_PIPE = 0x1000;

  private final FixedWindowRollingPolicy rotation = new FixedWindowRollingPolicy();
  private final Path path;
  private final long bytesMax;
  private long rotationBytes;
  // Only a pipe or a device stays open between writes, so that other programs may move a file.
  private @Nullable FileChannel channel;

  AuditFile(AuditOptions options) throws IOException {
    Path given = options.file();
    // This shows what is wrong with the path. Opening a pipe would wait for a reader.
    if (!Files.isWritable(given) || !isPipe(given)) {
      open(given).close();
    }
    path = Files.isRegularFile(given) ? given.toRealPath() : given;
    bytesMax = options.fileBytesMax();
    rotationBytes = bytesMax;
    String name = path.toString().replace(File.separatorChar, '/');
    if (!name.matches("[^%\\\\]*(?<!\\s)")) { // Logback would rename another file
      throw new IOException(
          "the path must not contain a percent sign or a backslash, or end with a space");
    }
    FileAppender<Object> named = new FileAppender<>();
    named.setFile(name);
    rotation.setContext(new ContextBase());
    rotation.setParent(named);
    rotation.setFileNamePattern(name + ".%i");
    rotation.setMaxIndex(options.kept());
    rotation.start();
  }

  private static boolean isPipe(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix")
        && ((Integer) Files.getAttribute(path, "unix:mode") & TYPE_BITS) == TYPE_PIPE;
  }

  private static FileChannel open(Path path) throws IOException {
    ForeignLinks.refuse(path);
    if (Files.notExists(path)) {
      PrivateFiles.openForGroup(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
      UnixFile.leaveToOwner(path);
    }
    return PrivateFiles.openForGroup(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Appends all of the lines or, in a regular file, none. */
  @Override
  public void append(byte[] bytes) throws IOException {
    ByteBuffer lines = ByteBuffer.wrap(bytes);
    if (Files.isRegularFile(path) && Files.size(path) + lines.remaining() > rotationBytes) {
      rotate();
    }
    FileChannel out = channel == null ? open(path) : channel;
    channel = out;
    try {
      while (lines.hasRemaining()) {
        out.write(lines);
      }
    } finally {
      if (Files.isRegularFile(path)) {
        channel = null;
        try (out) {
          if (lines.hasRemaining()) {
            out.truncate(Math.max(0, out.size() - lines.position()));
          }
        }
      }
    }
  }

  private void rotate() throws IOException {
    try {
      rotation.rollover();
    } catch (RolloverFailure e) {
      throw new IOException(e);
    }
    // A file that cannot be renamed grows on. Attempts are rare, as each deletes the oldest file.
    rotationBytes = path.toFile().length() + bytesMax;
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
    }
  }
}
