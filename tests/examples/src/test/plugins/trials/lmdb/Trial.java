package trial;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/** LMDB's binding finds its native library through the context class loader. */
final class Trial {
  static String writeAndRead(Path folder, String text) {
    byte[] key = {1};
    try (Env<byte[]> env = Env.create(ByteArrayProxy.PROXY_BA).open(folder.toFile())) {
      Dbi<byte[]> map = env.openDbi("map", DbiFlags.MDB_CREATE);
      map.put(key, text.getBytes(StandardCharsets.UTF_8));
      try (Txn<byte[]> read = env.txnRead()) {
        return new String(map.get(read, key), StandardCharsets.UTF_8);
      }
    }
  }
}
