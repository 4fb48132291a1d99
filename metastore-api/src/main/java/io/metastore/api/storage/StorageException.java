package io.metastore.api.storage;

import org.jspecify.annotations.Nullable;

/**
 * Failure of a storage engine: a full disk, a damaged file, a directory that is in use. The message
 * names the file or directory and the remedy. A node stops if its engine throws this exception from
 * a commit.
 */
public final class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** True if a newer release has written the data. */
  private final boolean newerFormat;

  /** True if a file does not have the contents that the engine wrote. */
  private final boolean damage;

  /** Creates a failure without a cause. */
  public StorageException(String message) {
    this(message, false);
  }

  private StorageException(String message, boolean newerFormat) {
    super(message);
    this.newerFormat = newerFormat;
    this.damage = false;
  }

  /** Creates a failure with a cause. */
  public StorageException(String message, Throwable cause) {
    this(message, cause, false);
  }

  private StorageException(String message, @Nullable Throwable cause, boolean damage) {
    super(message, cause);
    this.newerFormat = false;
    this.damage = damage;
  }

  /**
   * Creates the report of a file that does not have the contents that the engine wrote. If a read
   * or a {@linkplain StorageEngine#verifications verification} throws it, the member replaces its
   * store by that of another member.
   *
   * @param message names the file
   * @param cause null if there is none
   */
  public static StorageException damage(String message, @Nullable Throwable cause) {
    return new StorageException(message, cause, true);
  }

  /**
   * Creates the refusal of intact data that a newer release has written.
   *
   * @param problem names the file and its format
   * @param release first release that reads the data; empty if the data does not say
   */
  public static StorageException newerFormat(String problem, String release) {
    return new StorageException(
        problem
            + ", which needs a newer release: use "
            + (release.isEmpty() ? "the one that wrote it" : "MetaStore " + release + " or later"),
        true);
  }

  /** Returns true if the data is not damaged, but needs a newer release. */
  public boolean isNewerFormat() {
    return newerFormat;
  }

  /** Returns true if {@link #damage} has created this failure. */
  public boolean isDamage() {
    return damage;
  }
}
