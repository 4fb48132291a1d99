package io.metastore.backup.file;

/** Kinds of blocks in files of backups and of archived logs. */
enum BlockKind {
  HEADER(0),
  LEASES(1),
  VERSIONS(2),
  END(3),
  ENTRIES(4),
  MARK(5),
  ORIGINS(6);

  private final byte code;

  BlockKind(int code) {
    this.code = (byte) code;
  }

  /** Returns the first byte of a block. */
  byte code() {
    return code;
  }
}
