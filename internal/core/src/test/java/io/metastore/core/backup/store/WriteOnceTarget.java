package io.metastore.core.backup.store;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.metastore.api.destination.BackupTarget;
import io.metastore.backup.archive.ArchiveSeries;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** Bucket in memory that fails a test if a file is written twice. Belongs to one thread. */
final class WriteOnceTarget implements BackupTarget {
  /** Observer of requests, which may fail them. */
  interface Hook {
    void before(String verb, String name) throws IOException;
  }

  static final Hook NONE = (verb, name) -> {};

  final TreeMap<String, byte[]> files = new TreeMap<>();
  Hook hook = NONE;

  Set<String> namesIn(ArchiveSeries series) {
    return files.subMap(series.name() + "/", series.name() + "0").keySet();
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    return list(folder, "");
  }

  @Override
  public List<Entry> list(String folder, String prefix) throws IOException {
    String parent = folder.isEmpty() ? "" : folder + "/";
    hook.before("list", parent + prefix);
    return files.subMap(parent + prefix, parent + prefix + "~").keySet().stream()
        .map(name -> name.substring(parent.length()).split("/", 2)[0])
        .distinct()
        .map(name -> new Entry(name, folder.isEmpty(), 1, Instant.EPOCH))
        .toList();
  }

  @Override
  public InputStream read(String name) throws IOException {
    hook.before("read", name);
    byte[] contents = files.get(name);
    if (contents == null) {
      throw new NoSuchFileException(name);
    }
    return new ByteArrayInputStream(contents);
  }

  @Override
  public Upload write(String name) {
    var contents = new ByteArrayOutputStream();
    return new Upload() {
      @Override
      public void write(int one) {
        contents.write(one);
      }

      @Override
      public void complete() {
        assertFalse(files.containsKey(name), name + " is written twice");
        files.put(name, contents.toByteArray());
      }
    };
  }

  @Override
  public void delete(String name) throws IOException {
    hook.before("delete", name);
    files.remove(name);
  }
}
