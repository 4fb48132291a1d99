package io.metastore.api.blob;

/**
 * Limits near which a member refuses puts. Removed values should not be the cause of that.
 *
 * @param freeBytesMin free space of the store's disk below which space is scarce
 * @param quotaBytes limit of the size in use; negative for none
 */
public record SpaceLimits(long freeBytesMin, long quotaBytes) {
  /** Limits of a store that no member uses. */
  public static final SpaceLimits NONE = new SpaceLimits(0, -1);

  /** Returns the bytes by which a store can grow until it meets a limit; negative beyond one. */
  public long roomBytes(long inUseBytes, long freeBytes) {
    long onDisk = freeBytes - freeBytesMin;
    return quotaBytes < 0 ? onDisk : Math.min(onDisk, quotaBytes - inUseBytes);
  }
}
