package io.metastore.backup.snapshot;

import io.metastore.api.destination.BackupTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Stream as a target whose only file has the empty name. A backup file is opened once for its
 * header, and again for its contents. So the bytes of the first reading are kept for the second
 * one, and there is no third. Belongs to one thread.
 */
final class StreamTarget implements BackupTarget {
  private final String description;
  private final InputStream in;
  private final ByteArrayOutputStream start = new ByteArrayOutputStream();
  private int readings;

  /** Creates the target, which never closes the stream. */
  StreamTarget(String description, InputStream in) {
    this.description = description;
    this.in = in;
  }

  @Override
  public InputStream read(String name) throws IOException {
    if (!name.isEmpty()) {
      throw new NoSuchFileException(name);
    }
    readings++;
    return switch (readings) {
      case 1 -> new CopyingStream(in, start);
      case 2 ->
          new SequenceInputStream(
              new ByteArrayInputStream(start.toByteArray()), CopyingStream.counting(in));
      default ->
          throw new IllegalStateException(
              description + " is opened " + readings + " times, but allows 2");
    };
  }

  @Override
  public List<Entry> list(String folder) {
    return List.of();
  }

  @Override
  public Upload write(String name) throws IOException {
    throw new IOException(description + " can only be read");
  }

  @Override
  public void delete(String name) throws IOException {
    throw new IOException(description + " can only be read");
  }

  @Override
  public String toString() {
    return description;
  }
}
