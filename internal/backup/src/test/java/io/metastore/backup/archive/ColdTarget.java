package io.metastore.backup.archive;

import io.metastore.api.destination.BackupTarget;
import io.metastore.api.destination.ColdFileException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Set;

/** A target in which some files cannot be read until they are written again, as in Glacier. */
record ColdTarget(BackupTarget files, Set<String> cold) implements BackupTarget {
  @Override
  public List<Entry> list(String folder) throws IOException {
    return files.list(folder);
  }

  @Override
  public InputStream read(String name) throws IOException {
    if (cold.contains(name)) {
      throw new ColdFileException(name);
    }
    return files.read(name);
  }

  @Override
  public Upload write(String name) throws IOException {
    cold.remove(name);
    return files.write(name);
  }

  @Override
  public void delete(String name) throws IOException {
    files.delete(name);
  }
}
