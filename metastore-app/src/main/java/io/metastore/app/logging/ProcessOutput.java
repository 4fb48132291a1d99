package io.metastore.app.logging;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Standard output or standard error of the process, which the log and the audit log may share. Each
 * write arrives whole, and closing has no effect. Thread-safe.
 *
 * <p>Opening {@code /dev/stdout} is no substitute. That fails for a socket, which systemd gives to
 * a service. For a file it starts a second position, so that the writers overwrite each other.
 */
public final class ProcessOutput extends OutputStream {
  private static final Path OUT = Path.of("/dev/stdout");
  private static final Path ERR = Path.of("/dev/stderr");

  // A pipe mixes long writes. Two pipes have two locks, so that a full one does not hold the other.
  private static final ReentrantLock OUT_LOCK = new ReentrantLock();
  private static final ReentrantLock ERR_LOCK = isSame(OUT, ERR) ? OUT_LOCK : new ReentrantLock();

  private final OutputStream stream;
  private final ReentrantLock lock;

  private ProcessOutput(OutputStream stream, ReentrantLock lock) {
    this.stream = stream;
    this.lock = lock;
  }

  static OutputStream out() {
    return new ProcessOutput(System.out, OUT_LOCK);
  }

  static OutputStream err() {
    return new ProcessOutput(System.err, ERR_LOCK);
  }

  /** Returns the output that a path leads to, if any. Unlike System.out, it reports failures. */
  public static Optional<OutputStream> at(Path path) {
    if (isSame(path, OUT)) {
      return Optional.of(new ProcessOutput(new FileOutputStream(FileDescriptor.out), OUT_LOCK));
    }
    return isSame(path, ERR)
        ? Optional.of(new ProcessOutput(new FileOutputStream(FileDescriptor.err), ERR_LOCK))
        : Optional.empty();
  }

  private static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException e) {
      // One of them does not exist.
      return false;
    }
  }

  @Override
  public void write(int single) throws IOException {
    write(new byte[] {(byte) single}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    lock.lock();
    try {
      stream.write(bytes, offset, length);
      stream.flush();
    } finally {
      lock.unlock();
    }
  }
}
