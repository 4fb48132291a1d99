package io.metastore.api.destination;

import java.io.IOException;

/**
 * A target has a file, but keeps it in cold storage such as Amazon's Glacier. The file can be
 * replaced and deleted. It cannot be read until somebody has it brought back.
 */
public final class ColdFileException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception for the address of a file, which must not contain a secret. */
  public ColdFileException(String file) {
    super(file + " is in cold storage, and cannot be read until it is brought back from there");
  }
}
