package trial;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Another version of RocksDB than the server's. */
final class Trial {
  static String writeAndRead(Path folder, String text) throws RocksDBException {
    RocksDB.loadLibrary();
    byte[] key = {1};
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB db = RocksDB.open(options, folder.toString())) {
      db.put(key, text.getBytes(StandardCharsets.UTF_8));
      return new String(db.get(key), StandardCharsets.UTF_8);
    }
  }
}
