package io.metastore.app.cluster;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Small file system that is mounted at a directory, in the mount namespace of a helper process. It
 * disappears with that process, however the test ends. Needs root on Linux. Not thread-safe.
 */
public final class SmallDisk implements AutoCloseable {
  private static final byte[] BLOCK = new byte[64 * 1024];

  private final Process holder;
  private final Path directory;

  private SmallDisk(Process holder, Path directory) {
    this.holder = holder;
    this.directory = directory;
  }

  /** Mounts a disk. If that is impossible, it prints the reason and returns empty. */
  public static Optional<SmallDisk> mount(Path directory, int megabytes) throws IOException {
    return mount(directory, "tmpfs", "size=" + megabytes + "m", "tmpfs");
  }

  /** Mounts another type of file system, with the options and the source that mount(8) takes. */
  static Optional<SmallDisk> mount(Path directory, String type, String options, String source)
      throws IOException {
    Files.createDirectories(directory);
    ProcessBuilder command =
        new ProcessBuilder(
                "unshare",
                "--mount",
                "--propagation=private",
                "sh",
                "-c",
                "mount \"$@\" && echo mounted && exec cat",
                "sh",
                "--types=" + type,
                "--options=" + options,
                source,
                directory.toString())
            .redirectErrorStream(true);
    Process holder;
    try {
      holder = command.start();
    } catch (IOException e) {
      System.out.println("no disk of its own: " + e.getMessage());
      return Optional.empty();
    }
    String answer = holder.inputReader().readLine();
    if ("mounted".equals(answer)) {
      return Optional.of(new SmallDisk(holder, directory));
    }
    holder.destroyForcibly();
    System.out.println("no disk of its own: " + answer);
    return Optional.empty();
  }

  /** Returns the command prefix that lets a process see the disk. */
  public List<String> wrapper() {
    return List.of("nsenter", "--mount=/proc/" + holder.pid() + "/ns/mnt", "--");
  }

  /** Returns the directory as this process sees it. */
  public Path directory() {
    return Path.of("/proc/" + holder.pid() + "/root" + directory);
  }

  /** Takes the space that is free now. A member frees more when it purges its log. */
  public void fill() {
    Path file = directory().resolve("filler");
    try (OutputStream filler = Files.newOutputStream(file, CREATE, APPEND)) {
      while (true) {
        filler.write(BLOCK);
      }
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("No space left on device")) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Takes the free space beyond a number of bytes. */
  public void fillUpTo(long freeBytes) {
    try (OutputStream filler =
        Files.newOutputStream(directory().resolve("filler"), CREATE, APPEND)) {
      while (directory().toFile().getUsableSpace() > freeBytes) {
        filler.write(BLOCK);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Frees the space again. */
  public void free() throws IOException {
    Files.delete(directory().resolve("filler"));
  }

  @Override
  public void close() {
    holder.destroyForcibly();
  }
}
