package io.metastore.raft.explorer;

import io.metastore.api.file.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Contents of a data directory at one moment. Immutable. */
final class Image {
  private final Path root;
  // Empty for a folder.
  private final SortedMap<Path, Optional<ByteBuffer>> files;

  private Image(Path root, SortedMap<Path, Optional<ByteBuffer>> files) {
    this.root = root;
    this.files = files;
  }

  static Image empty(Path root) {
    return new Image(root, new TreeMap<>());
  }

  /** Reads a directory that a member may still write, until two readings in a row are equal. */
  static Image of(Path root) throws IOException {
    Optional<SortedMap<Path, Optional<ByteBuffer>>> before = Optional.empty();
    while (true) {
      Optional<SortedMap<Path, Optional<ByteBuffer>>> now = read(root);
      if (now.isPresent() && now.equals(before)) {
        return new Image(root, now.get());
      }
      before = now;
    }
  }

  /** Returns the files; empty if one of them has vanished meanwhile. */
  private static Optional<SortedMap<Path, Optional<ByteBuffer>>> read(Path root)
      throws IOException {
    SortedMap<Path, Optional<ByteBuffer>> files = new TreeMap<>();
    if (!Files.exists(root)) {
      return Optional.of(files);
    }
    try (Stream<Path> walk = Files.walk(root)) {
      for (Path file : walk.toList()) {
        files.put(
            file,
            Files.isDirectory(file)
                ? Optional.empty()
                : Optional.of(ByteBuffer.wrap(Files.readAllBytes(file))));
      }
      return Optional.of(files);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns the same image with zeros in a file from an offset on, if it has that file. */
  Image cut(Path file, long offset) {
    SortedMap<Path, Optional<ByteBuffer>> changed = new TreeMap<>(files);
    changed.computeIfPresent(
        file, (same, content) -> content.map(bytes -> zeroed(bytes, (int) offset)));
    return new Image(root, changed);
  }

  private static ByteBuffer zeroed(ByteBuffer bytes, int offset) {
    int kept = Math.min(offset, bytes.capacity());
    return ByteBuffer.allocate(bytes.capacity()).put(0, bytes, 0, kept);
  }

  boolean isEqualTo(Image other) {
    return files.equals(other.files);
  }

  /** Replaces the directory by this image. */
  void write() throws IOException {
    FileTrees.delete(root);
    for (Map.Entry<Path, Optional<ByteBuffer>> file : files.entrySet()) {
      if (file.getValue().isPresent()) {
        Files.write(file.getKey(), file.getValue().get().array());
      } else {
        Files.createDirectory(file.getKey());
      }
    }
  }
}
