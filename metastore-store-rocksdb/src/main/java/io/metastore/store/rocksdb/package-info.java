/**
 * The RocksDB engine. A keyspace is a column family, and a commit is one native write. RocksDB's
 * own write-ahead log is off, because the Raft log replaces it. A flush writes all families up to
 * the same commit (atomic flush), so a crash never leaves them at different commits.
 *
 * <p>One thread commits, any thread reads. A call on a freed native object would end the process,
 * not only fail. So every use of native objects passes a {@link io.metastore.store.rocksdb.Gate},
 * which delays their release until the last user has left, whichever thread closes the engine, a
 * view or a cursor.
 *
 * <p>Once the member allows it, large values go into blob files, which merges do not rewrite (ADR
 * 102).
 *
 * <p>The engine's directory is RocksDB's with two more files: {@code ENGINE} marks it as a store of
 * this engine, and {@code FLUSHED} holds a checksum of RocksDB's list of data files. A checkpoint
 * is a directory of RocksDB files, hard-linked where possible, with a list of them in {@code
 * CHECKPOINT}. Only this package uses the native library.
 */
@NullMarked
package io.metastore.store.rocksdb;

import org.jspecify.annotations.NullMarked;
