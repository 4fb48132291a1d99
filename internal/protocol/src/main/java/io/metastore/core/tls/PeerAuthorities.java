package io.metastore.core.tls;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;

/** Member that can tell when the authority expires that it trusts for the other members. */
public interface PeerAuthorities {
  /** Returns the end of that authority's validity, by its file; nothing without TLS. */
  Map<Path, Instant> authorityExpiries();
}
