package io.metastore.api.destination;

import java.net.URI;

/**
 * Entry point of a kind of {@link BackupTarget}, found by {@link java.util.ServiceLoader}. Its
 * constructor must be cheap. Thread-safe.
 */
public interface BackupTargetProvider {
  /** Returns the scheme of the addresses that this provider opens, in lower case. */
  String scheme();

  /**
   * Returns the target at an address. This does not contact the target, so it succeeds during an
   * outage too.
   *
   * @throws IllegalArgumentException if the address is malformed; the message contains no secret
   */
  BackupTarget open(URI address);
}
