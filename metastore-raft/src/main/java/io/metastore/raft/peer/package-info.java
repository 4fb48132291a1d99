/**
 * Requests to other members that need no log entry: about leases, members, snapshots, and whether a
 * member still belongs to the cluster.
 *
 * <p>{@link io.metastore.raft.peer.PeerClient} encodes them, and {@link
 * io.metastore.raft.transport.PeerLink} sends them. No method blocks. A request without an answer
 * fails; the caller decides whether to repeat it.
 *
 * <p>Any thread may ask. One task logs the members that stop answering. This package may use {@code
 * directory} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.peer;

import org.jspecify.annotations.NullMarked;
