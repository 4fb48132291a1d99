package io.metastore.backup;

import java.io.IOException;

/** Refusal of a {@link DiskRoom} to give a backup more room. */
public final class NoRoomException extends IOException {
  private static final long serialVersionUID = 1;

  private final long neededBytes;

  NoRoomException(String message, long neededBytes) {
    super(message);
    this.neededBytes = neededBytes;
  }

  /** Returns the room that the backup has asked for so far. The whole backup may need more. */
  public long neededBytes() {
    return neededBytes;
  }
}
