package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.net.URL;
import java.util.List;
import java.util.regex.Pattern;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks for another version of RocksDB on the class path, such as that of Kafka Streams or Flink.
 * RocksDB cannot be relocated, because its native library has the names of its classes. So the
 * first copy on the class path serves everybody. Stateless.
 */
final class SecondRocksDb {
  private static final Logger LOG = LoggerFactory.getLogger(SecondRocksDb.class);

  /** The version in the root pom. If the two differ, every test of this engine fails. */
  private static final String VERSION = "11.14.0";

  private static final String CLASS_FILE = "org/rocksdb/RocksDB.class";

  /** Jar of another version. RocksDB's own jar of the same version has more platforms, and fits. */
  private static final Pattern OTHER_JAR =
      Pattern.compile(
          "(?<!metastore-)rocksdbjni-(?!" + Pattern.quote(VERSION) + "\\b)\\d[^/]*\\.jar");

  private static final String REMEDY =
      "a JVM can load only one RocksDB. Use the engine memory and remove"
          + " metastore-store-rocksdb, or connect to servers, or exclude the other RocksDB"
          + " if the code that needs it works with "
          + VERSION;

  private SecondRocksDb() {}

  /**
   * Checks the names of the jars, which needs no native code. Logs a warning if MetaStore's RocksDB
   * hides another one.
   *
   * @throws StorageException if another RocksDB hides MetaStore's
   */
  static void checkJars() {
    List<String> copies =
        RocksDB.class.getClassLoader().resources(CLASS_FILE).map(SecondRocksDb::jar).toList();
    for (String copy : copies.stream().filter(OTHER_JAR.asPredicate()).toList()) {
      if (copy.equals(copies.getFirst())) {
        throw clash(copy);
      }
      LOG.warn("MetaStore's RocksDB {} hides the program's ({}): {}", VERSION, copy, REMEDY);
    }
  }

  /**
   * Checks the loaded library. In a fat jar, no name tells its version.
   *
   * @throws StorageException if it has another version
   */
  static void checkLoaded() {
    String loaded = String.valueOf(RocksDB.rocksdbVersion());
    if (!loaded.equals(VERSION)) {
      throw clash("version " + loaded);
    }
  }

  private static String jar(URL classFile) {
    return classFile.toString().replace("!/" + CLASS_FILE, "");
  }

  private static StorageException clash(String other) {
    return new StorageException(
        "the program's RocksDB (" + other + ") hides MetaStore's " + VERSION + ": " + REMEDY);
  }
}
