package io.metastore.store.rocksdb;

import io.metastore.api.storage.StorageException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Verification of the files of an open database, one at a time. Thread-safe. */
record FileChecks(Path directory, Database database, BlobFingerprints fingerprints, Gate gate) {
  // A manifest has RocksDB's log format (db/log_format.h): blocks of records, each of which begins
  // with its checksum, length and type.
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;

  /** Returns a step for each file. The caller is inside the gate. */
  List<Runnable> steps() {
    List<Runnable> steps = new ArrayList<>();
    steps.add(() -> whileOpen(this::checkManifest));
    dataFiles(directory, database)
        .forEach(file -> steps.add(() -> whileOpen(() -> checkData(file))));
    return steps;
  }

  private void whileOpen(Runnable step) {
    if (gate.tryEnter()) {
      try {
        step.run();
      } finally {
        gate.leave();
      }
    }
  }

  /** Returns the data files that a database uses. */
  static List<Path> dataFiles(Path directory, Database database) {
    try {
      return database.rocks().getLiveFiles(/* flushMemtable= */ false).files.stream()
          .filter(CheckpointFiles::isData)
          .map(name -> directory.resolve(name.replace("/", "")))
          .toList();
    } catch (RocksDBException e) {
      throw RocksDbErrors.using(directory, "list files", e);
    }
  }

  /** Returns true if the blob files lack bytes. The caller is inside the gate. */
  boolean lacksBlobs() throws RocksDBException {
    List<Path> files;
    long missing;
    // A merge may change the files meanwhile.
    do {
      files = dataFiles(directory, database);
      missing = database.rocks().getAggregatedLongProperty("rocksdb.live-blob-file-size");
      for (Path file : files) {
        missing -= BlobFile.isBlob(file.toString()) ? file.toFile().length() : 0;
      }
    } while (missing != 0 && !files.equals(dataFiles(directory, database)));
    return missing != 0;
  }

  /** Checks all blocks of a data file. */
  static void verify(Path file, Database database, BlobFingerprints fingerprints)
      throws RocksDBException {
    if (BlobFile.isBlob(file.toString())) {
      fingerprints.verify(file, database.blobFamilyIds()::contains);
      return;
    }
    try (Options options =
            new Options().setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    }
  }

  private void checkData(Path file) {
    try {
      verify(file, database, fingerprints);
    } catch (RocksDBException e) {
      // A merge may remove the file at any time, but takes it from the list first.
      boolean missing = Files.notExists(file);
      if (dataFiles(directory, database).contains(file)) {
        throw missing
            ? StorageException.damage(file + " is missing" + RocksDbErrors.DAMAGE_ADVICE, e)
            : RocksDbErrors.using(directory, "verify " + file.getFileName(), e);
      }
    }
  }

  private void checkManifest() {
    try {
      Path manifest = directory.resolve(ManifestChecksum.current(directory));
      try (InputStream in = new FileInputStream(manifest.toFile())) {
        byte[] block;
        do {
          block = in.readNBytes(BLOCK_BYTES);
          if (!isIntact(block)) {
            throw ManifestChecksum.damaged(manifest);
          }
        } while (block.length == BLOCK_BYTES);
      }
    } catch (IOException e) {
      throw new StorageException("cannot verify the manifest in " + directory + " (" + e + ")", e);
    }
  }

  private static boolean isIntact(byte[] block) {
    ByteBuffer records = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
    while (records.remaining() >= HEADER_BYTES) {
      int expected = records.getInt();
      int typeAndBody = 1 + Short.toUnsignedInt(records.getShort());
      if (typeAndBody > records.remaining()) {
        // RocksDB may be writing this record, if it fits into the block.
        return records.position() + typeAndBody <= BLOCK_BYTES;
      }
      CRC32C crc = new CRC32C();
      crc.update(block, records.position(), typeAndBody);
      if (Checksums.masked(crc) != expected) {
        return false;
      }
      records.position(records.position() + typeAndBody);
    }
    return true;
  }
}
