/**
 * Search for members whose store differs from that of the others, although all execute the same log
 * (ADR 39).
 *
 * <p>Each member asks the voters for their digests of the last writes ({@code
 * io.metastore.core.digest}) and compares them with its own. It decides about itself alone: its
 * store is wrong if more than half of the voters agree on other digests. The same rule holds for
 * hashes of the tables without history, and of all keys.
 *
 * <p>One task compares. The threads of the peer port read the newest hashes to answer other
 * members. This package may use {@code options}.
 */
@NullMarked
package io.metastore.raft.divergence;

import org.jspecify.annotations.NullMarked;
