package io.metastore.store.rocksdb;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Open RocksDB database with its column families and options. Thread-safe except for {@link
 * #close}, which no other call may overlap or follow.
 */
final class Database implements AutoCloseable {
  private enum Access {
    WRITE,
    READ,
    READ_DAMAGED
  }

  private final RocksDB rocks;
  private final NativeOptions options;
  private final boolean writable;
  private final RecentBlobs recentBlobs = new RecentBlobs();
  private final VerifiedValues verifiedValues = new VerifiedValues(System::nanoTime);
  private final ReadLatency latency = new ReadLatency();
  // Indexed by Keyspace.ordinal(), as every read and every operation of a batch looks one up. The
  // disk has the names of the families, not their order.
  private final ColumnFamilyHandle[] families;

  private Database(
      RocksDB rocks, NativeOptions options, List<ColumnFamilyHandle> handles, boolean writable) {
    this.writable = writable;
    this.rocks = rocks;
    this.options = options;
    this.families = handles.toArray(new ColumnFamilyHandle[0]);
  }

  /** Opens a database for reads and writes. */
  static Database open(Path directory, RocksDbSettings settings, boolean create) {
    return open(directory, settings, create, Access.WRITE);
  }

  /** Opens a database without changing its data, with the least memory and open files. */
  static Database openReadOnly(Path directory) {
    return open(
        directory,
        RocksDbSettings.of(new StorageOptions(directory, Map.of(), 0, 0)),
        false,
        Access.READ);
  }

  /** Opens a database without changing its data. An unusable file fails only reads that need it. */
  static Database openDamaged(Path directory, RocksDbSettings settings) {
    return open(directory, settings, false, Access.READ_DAMAGED);
  }

  private static Database open(
      Path directory, RocksDbSettings settings, boolean create, Access access) {
    NativeLibrary.load();
    boolean blobs =
        access == Access.WRITE
            && !create
            && StoreMarkers.format(directory).includes(DiskFormat.BLOBS);
    NativeOptions options = new NativeOptions(settings, create);
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    boolean opened = false;
    try {
      List<ColumnFamilyDescriptor> families = new ArrayList<>();
      for (Keyspace keyspace : Keyspace.values()) {
        families.add(
            new ColumnFamilyDescriptor(
                name(keyspace),
                options
                    .family(keyspace)
                    .setEnableBlobFiles(blobs && NativeOptions.BLOB_KEYSPACES.contains(keyspace))));
      }
      if (!create) {
        checkFamilies(directory);
      }
      options.database().setParanoidChecks(access != Access.READ_DAMAGED);
      String path = directory.toString();
      RocksDB rocks =
          access != Access.WRITE
              ? RocksDB.openReadOnly(options.database(), path, families, handles)
              : RocksDB.open(options.database(), path, families, handles);
      opened = true;
      return new Database(rocks, options, handles, access == Access.WRITE);
    } catch (RocksDBException e) {
      throw RocksDbErrors.opening(directory, e);
    } finally {
      if (!opened) {
        options.close();
      }
    }
  }

  private static void checkFamilies(Path directory) throws RocksDBException {
    Set<String> unknown = new HashSet<>();
    try (Options none = new Options()) {
      for (byte[] name : RocksDB.listColumnFamilies(none, directory.toString())) {
        unknown.add(new String(name, StandardCharsets.UTF_8));
      }
    }
    for (Keyspace keyspace : Keyspace.values()) {
      unknown.remove(new String(name(keyspace), StandardCharsets.UTF_8));
    }
    if (!unknown.isEmpty()) {
      throw StorageException.newerFormat(directory + " has keyspaces " + unknown, "");
    }
  }

  private static byte[] name(Keyspace keyspace) {
    // Every store has the default family. Earlier releases would refuse a store with a new family.
    return keyspace == Keyspace.VALUES
        ? RocksDB.DEFAULT_COLUMN_FAMILY
        : keyspace.name().getBytes(StandardCharsets.UTF_8);
  }

  RocksDB rocks() {
    return rocks;
  }

  boolean isWritable() {
    return writable;
  }

  VerifiedValues verifiedValues() {
    return verifiedValues;
  }

  RecentBlobs recentBlobs() {
    return recentBlobs;
  }

  ReadLatency latency() {
    return latency;
  }

  NativeOptions options() {
    return options;
  }

  // The array is in the order of Keyspace.values(), however that order changes.
  @SuppressWarnings("EnumOrdinal")
  ColumnFamilyHandle family(Keyspace keyspace) {
    return families[keyspace.ordinal()];
  }

  /** Returns the column families of all keyspaces. */
  List<ColumnFamilyHandle> families() {
    return List.of(families);
  }

  /** Returns the column families that may have blob files. */
  List<ColumnFamilyHandle> blobFamilies() {
    return NativeOptions.BLOB_KEYSPACES.stream().map(this::family).toList();
  }

  /** Returns the ids of the column families that have blob files now. */
  Set<Integer> blobFamilyIds() throws RocksDBException {
    Set<Integer> ids = new HashSet<>();
    for (ColumnFamilyHandle family : blobFamilies()) {
      if (rocks.getLongProperty(family, "rocksdb.num-blob-files") > 0) {
        ids.add(family.getID());
      }
    }
    return ids;
  }

  /** Changes options of a family until the database is closed. Each has the form name=value. */
  void change(ColumnFamilyHandle family, String... options) throws RocksDBException {
    String[] names = new String[options.length];
    String[] values = new String[options.length];
    for (int i = 0; i < options.length; i++) {
      int sign = options[i].indexOf('=');
      names[i] = options[i].substring(0, sign);
      values[i] = options[i].substring(sign + 1);
    }
    try {
      // The public builder writes each fraction with a decimal point, which a locale may not have.
      var ofTexts =
          MutableColumnFamilyOptions.class.getDeclaredConstructor(String[].class, String[].class);
      ofTexts.setAccessible(true);
      rocks.setOptions(family, ofTexts.newInstance(names, values));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("RocksDB's binding has changed", e);
    }
  }

  /** Closes RocksDB, which waits for its background work, and frees all native objects. */
  @Override
  public void close() {
    try {
      for (ColumnFamilyHandle family : families) {
        family.close();
      }
      rocks.closeE();
    } catch (RocksDBException e) {
      throw new StorageException("RocksDB did not close cleanly: " + RocksDbErrors.text(e), e);
    } finally {
      rocks.close();
      options.close();
    }
  }
}
