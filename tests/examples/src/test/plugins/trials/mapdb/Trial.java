package trial;

import java.nio.file.Path;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;

/** MapDB's jars share packages, and some of them are no valid modules. */
final class Trial {
  static String writeAndRead(Path folder, String text) {
    try (DB db = DBMaker.fileDB(folder.resolve("db").toFile()).transactionEnable().make()) {
      var map = db.treeMap("map", Serializer.STRING, Serializer.STRING).createOrOpen();
      map.put("key", text);
      db.commit();
      return map.get("key");
    }
  }
}
