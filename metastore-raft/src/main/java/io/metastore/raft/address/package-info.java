/**
 * Members that return at other addresses (ADR 29). {@link io.metastore.raft.address.PeerLocator}
 * finds them without a leader. {@link io.metastore.raft.address.PeerUrlUpdate} then corrects the
 * member list.
 *
 * <p>Calls block on the network. This package may use {@code directory}, {@code options} and {@code
 * transport}.
 */
@NullMarked
package io.metastore.raft.address;

import org.jspecify.annotations.NullMarked;
