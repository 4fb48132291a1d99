package example.lmdb;

import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageEngine;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageSizes;
import io.metastore.api.storage.StorageView;
import io.metastore.api.storage.WriteBatch;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.CopyFlags;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.Txn;

/** Engine whose commits and views are LMDB's transactions. A flush writes an image of the store. */
final class LmdbEngine implements StorageEngine {
  /** A second lock of the same file would release the first one when it is closed. */
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Path work;
  private final FileChannel lockFile;
  private final Env<byte[]> env;
  private final Dbi<byte[]> buckets;
  private final Set<Txn<byte[]>> reads = ConcurrentHashMap.newKeySet();
  private final ReentrantLock flushing = new ReentrantLock();
  // Each use of LMDB has the read lock, because a use after the close crashes the process.
  private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();
  // Guarded by use.
  private boolean closed;

  private LmdbEngine(Path directory, FileChannel lockFile, byte[] content) throws IOException {
    this.directory = directory;
    this.lockFile = lockFile;
    work = directory.resolve("work");
    Images.delete(work);
    Files.createDirectory(work);
    try (OutputStream out = new FileOutputStream(work.resolve("data.mdb").toFile())) {
      out.write(content);
    }
    env =
        Env.create(ByteArrayProxy.PROXY_BA)
            .setMapSize(8L << 30)
            .setMaxReaders(20_000)
            .open(work.toFile(), EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOSYNC);
    buckets = env.openDbi("buckets", DbiFlags.MDB_CREATE);
  }

  static LmdbEngine open(Path given) {
    try {
      Path directory = given.toRealPath();
      if (!OPEN.add(directory)) {
        throw new IOException("it is open already");
      }
      try {
        return lockAndOpen(directory);
      } catch (IOException | RuntimeException e) {
        OPEN.remove(directory);
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      throw new StorageException("cannot open " + given + ": " + e, e);
    }
  }

  private static LmdbEngine lockAndOpen(Path directory) throws IOException {
    if (List.of(directory.resolve(Images.NEXT)).containsAll(Images.list(directory))) {
      Images.write(new byte[0], directory);
    }
    if (!Files.exists(directory.resolve(Images.IMAGE))) {
      throw new IOException("it has no image of this engine");
    }
    FileChannel lock =
        FileChannel.open(
            directory.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (lock.tryLock() == null) {
        throw new IOException("another process has it open");
      }
      return new LmdbEngine(directory, lock, Images.read(directory));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Runs a use of LMDB, and converts its failures to those of the SPI. */
  <T> T whileOpen(Callable<T> call) {
    use.readLock().lock();
    try {
      if (closed) {
        throw new IllegalStateException(directory + " is closed");
      }
      return call.call();
    } catch (IllegalStateException | StorageException e) {
      throw e;
    } catch (Exception e) {
      throw new StorageException(directory + " has failed: " + e, e);
    } finally {
      use.readLock().unlock();
    }
  }

  @Override
  public void commit(WriteBatch batch) {
    whileOpen(
        () -> {
          try (Txn<byte[]> write = env.txnWrite()) {
            batch.forEach(
                new WriteBatch.Visitor() {
                  @Override
                  public void put(Keyspace keyspace, byte[] key, byte[] value) {
                    change(write, keyspace, key, value);
                  }

                  @Override
                  public void delete(Keyspace keyspace, byte[] key) {
                    change(write, keyspace, key, null);
                  }
                });
            write.commit();
          }
          return null;
        });
  }

  private void change(Txn<byte[]> write, Keyspace keyspace, byte[] key, byte[] value) {
    byte[] name = Buckets.name(keyspace, key);
    NavigableMap<byte[], byte[]> entries = Buckets.decode(buckets.get(write, name));
    entries.compute(key, (same, former) -> value);
    if (entries.isEmpty()) {
      buckets.delete(write, name);
    } else {
      buckets.put(write, name, Buckets.encode(entries));
    }
  }

  @Override
  public StorageView view() {
    return whileOpen(
        () -> {
          Txn<byte[]> read = env.txnRead();
          reads.add(read);
          return new LmdbView(this, buckets, read);
        });
  }

  void release(Txn<byte[]> read) {
    use.readLock().lock();
    try {
      if (reads.remove(read)) {
        read.close();
      }
    } finally {
      use.readLock().unlock();
    }
  }

  private byte[] content() throws IOException {
    Path copy = Files.createTempDirectory(work, "copy");
    try {
      env.copy(copy.toFile(), CopyFlags.MDB_CP_COMPACT);
      return Images.bytes(copy.resolve("data.mdb"));
    } finally {
      Images.delete(copy);
    }
  }

  @Override
  public void flush() {
    flushing.lock();
    try {
      whileOpen(
          () -> {
            Images.write(content(), directory);
            return null;
          });
    } finally {
      flushing.unlock();
    }
  }

  @Override
  public void checkpoint(Path target) {
    whileOpen(
        () -> {
          Files.createDirectory(target);
          try {
            Images.write(content(), target);
          } catch (IOException | RuntimeException e) {
            Images.delete(target);
            throw new StorageException("cannot write " + target + ": " + e, e);
          }
          return null;
        });
  }

  @Override
  public StorageSizes sizes() {
    return whileOpen(
        () -> {
          try (Txn<byte[]> read = env.txnRead()) {
            var tree = buckets.stat(read);
            long used = (tree.branchPages + tree.leafPages + tree.overflowPages) * tree.pageSize;
            return new StorageSizes(Math.max(used, Files.size(work.resolve("data.mdb"))), used);
          }
        });
  }

  @Override
  public Map<String, Long> statistics() {
    return whileOpen(() -> Map.of("views", (long) reads.size()));
  }

  @Override
  public void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        reads.forEach(this::release);
        env.close();
        try (lockFile) {
          Images.delete(work);
        } finally {
          OPEN.remove(directory);
        }
      }
    } catch (IOException e) {
      throw new StorageException("cannot close " + directory + ": " + e, e);
    } finally {
      use.writeLock().unlock();
    }
  }
}
