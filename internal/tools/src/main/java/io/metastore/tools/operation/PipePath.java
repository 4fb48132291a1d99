package io.metastore.tools.operation;

import io.metastore.backup.snapshot.SnapshotFile;
import io.metastore.tools.terminal.CommandFailure;
import io.metastore.tools.terminal.StandardStreams;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Argument of a snapshot command that names a stream: {@code -}, {@code /dev/stdin}, {@code
 * /dev/stdout}, or a FIFO, which a shell's process substitution also is. Immutable.
 */
public final class PipePath {
  private static final Path DASH = Path.of("-");
  private static final Path OUT = Path.of("/dev/stdout");
  private static final Path ERR = Path.of("/dev/stderr");
  private static final Pattern DESCRIPTORS = Pattern.compile("/dev/fd|/proc/\\d+(/task/\\d+)?/fd");
  private static final int LINKS_MAX = 40;

  // The type of a file in its mode, and the types of FIFOs and of character devices.
  private static final int TYPE_BITS = 0xF000;
  private static final int FIFO = 0x1000;
  private static final int CHARACTER_DEVICE = 0x2000;

  private final Path path;
  private final StandardStreams streams;
  // Name of the standard stream; empty for a FIFO.
  private final String standard;

  private PipePath(Path path, StandardStreams streams, String standard) {
    this.path = path;
    this.streams = streams;
    this.standard = standard;
  }

  /** Returns the stream that a command shall read; empty for a file or a directory. */
  public static Optional<PipePath> input(Path path, StandardStreams streams) throws IOException {
    // /dev/stdin may lead to a file, which can be read in any order.
    if (!path.equals(DASH) && (Files.isRegularFile(path) || !descriptor(path).equals("0"))) {
      return fifo(path, streams);
    }
    if (streams.terminals().contains(0)) {
      throw CommandFailure.usage(
          "standard input is a terminal: pipe a snapshot in, or name a file");
    }
    return Optional.of(new PipePath(path, streams, "standard input"));
  }

  /** Returns the stream that a command shall write; empty for a file. */
  public static Optional<PipePath> output(Path path, StandardStreams streams) throws IOException {
    String descriptor = path.equals(DASH) ? "1" : descriptor(path);
    boolean standard = descriptor.equals("1");
    if (standard && streams.terminals().contains(1)) {
      throw CommandFailure.usage(
          "standard output is a terminal: pipe the snapshot to a program, or name a file");
    }
    if (standard
        ? streams.out() instanceof FileOutputStream && getsErrors(OUT)
        : getsErrors(path)) {
      throw CommandFailure.usage(
          "standard error goes to the same place, so messages would damage the snapshot:"
              + " leave out 2>&1");
    }
    if (standard) {
      return Optional.of(new PipePath(path, streams, "standard output"));
    }
    // A descriptor that the caller has not opened may be one of the JVM's own files.
    if (!descriptor.isEmpty() && type(path) != FIFO) {
      throw CommandFailure.usage(path + " is not a pipe: name a file, or - for standard output");
    }
    return fifo(path, streams);
  }

  private static Optional<PipePath> fifo(Path path, StandardStreams streams) throws IOException {
    return type(path) == FIFO ? Optional.of(new PipePath(path, streams, "")) : Optional.empty();
  }

  /** Returns true if standard error leads to a file or pipe. {@code /dev/null} does not count. */
  private static boolean getsErrors(Path path) throws IOException {
    return Files.exists(path)
        && Files.exists(ERR)
        && Files.isSameFile(path, ERR)
        && type(path) != CHARACTER_DEVICE;
  }

  private static int type(Path path) throws IOException {
    return Files.exists(path) && path.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? (Integer) Files.getAttribute(path, "unix:mode") & TYPE_BITS
        : 0;
  }

  /** Returns the number of the file descriptor to which a path leads; empty if there is none. */
  private static String descriptor(Path path) throws IOException {
    Path link = path.toAbsolutePath();
    for (int i = 0; i < LINKS_MAX; i++) {
      Path folder = link.getParent();
      if (folder == null || !Files.isDirectory(folder)) {
        break;
      }
      if (DESCRIPTORS.matcher(folder.toRealPath().toString()).matches()) {
        return String.valueOf(link.getFileName());
      }
      if (!Files.isSymbolicLink(link)) {
        break;
      }
      link = folder.resolve(Files.readSymbolicLink(link));
    }
    return "";
  }

  /**
   * Begins to read the snapshot.
   *
   * @param scratch folder for a copy of a snapshot in etcd's format
   */
  public SnapshotFile read(boolean hashRequired, Path scratch) throws IOException {
    // The stream of Files.newInputStream asks for the position in the file, which a FIFO lacks.
    InputStream in = standard.isEmpty() ? new FileInputStream(path.toFile()) : streams.in();
    return SnapshotFile.read(toString(), in, hashRequired, scratch);
  }

  /** Opens the stream for writing. A FIFO blocks until it has a reader. */
  public PipeOutput write() throws IOException {
    OutputStream out =
        standard.isEmpty() ? Files.newOutputStream(path, StandardOpenOption.WRITE) : streams.out();
    return new PipeOutput(toString(), out, !standard.isEmpty() && Files.isRegularFile(OUT));
  }

  @Override
  public String toString() {
    return standard.isEmpty() ? path.toString() : standard;
  }
}
