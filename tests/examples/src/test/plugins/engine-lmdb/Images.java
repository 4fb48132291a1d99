package example.lmdb;

import io.metastore.api.storage.StorageException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Durable copies of LMDB's file. LMDB has no checksums, and a damaged page crashes the process. So
 * it only ever opens the content of an image whose checksum is right.
 */
final class Images {
  static final String IMAGE = "image";
  static final String NEXT = "image.next";

  private Images() {}

  /** Replaces the image in a directory. */
  static void write(byte[] content, Path directory) throws IOException {
    try (FileOutputStream out = new FileOutputStream(directory.resolve(NEXT).toFile())) {
      out.write(content);
      out.write(ByteBuffer.allocate(Long.BYTES).putLong(sum(content)).array());
      out.getFD().sync();
    }
    Files.move(directory.resolve(NEXT), directory.resolve(IMAGE), StandardCopyOption.ATOMIC_MOVE);
    boolean interrupted = Thread.interrupted();
    try (FileChannel folder = FileChannel.open(directory)) {
      folder.force(true);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  static byte[] read(Path directory) throws IOException {
    byte[] all = bytes(directory.resolve(IMAGE));
    byte[] content = Arrays.copyOf(all, Math.max(0, all.length - Long.BYTES));
    if (all.length < Long.BYTES || ByteBuffer.wrap(all).getLong(content.length) != sum(content)) {
      throw new IOException(directory.resolve(IMAGE) + " is damaged");
    }
    return content;
  }

  static byte[] bytes(Path file) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      return in.readAllBytes();
    }
  }

  private static long sum(byte[] content) {
    CRC32 sum = new CRC32();
    sum.update(content);
    return sum.getValue() + 1;
  }

  static void restore(Path checkpoint, Path directory) {
    boolean existed = Files.exists(directory);
    try {
      if (existed && !list(directory).isEmpty()) {
        throw new StorageException(directory + " is not empty");
      }
      byte[] content = read(checkpoint);
      try {
        write(content, existed ? directory : Files.createDirectory(directory));
      } catch (IOException e) {
        Files.deleteIfExists(directory.resolve(NEXT));
        if (!existed) {
          Files.deleteIfExists(directory);
        }
        throw e;
      }
    } catch (IOException e) {
      throw new StorageException("cannot restore " + checkpoint + " to " + directory + ": " + e, e);
    }
  }

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  static void delete(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      for (Path inner : list(path)) {
        delete(inner);
      }
    }
    Files.deleteIfExists(path);
  }
}
