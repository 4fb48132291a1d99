/**
 * Life of the key that members prove to each other while their clients need a credential (ADR 110).
 * The proofs themselves are in {@code transport}.
 *
 * <pre>
 *   KeyRules    what a member does next about the key: make it, fetch it, report it, require it
 *   KeyKeeper   the task that takes these steps
 *   KeyIssuer   decides which nodes get the key
 *   KeyTable    what the store says about the key
 *   PeerKeyFile the key in the data directory
 * </pre>
 *
 * <p>One task runs the keeper, and each request for the key has a task of its own. This package may
 * use {@code directory}, {@code membership}, {@code options} and {@code transport}.
 */
@NullMarked
package io.metastore.raft.peerkey;

import org.jspecify.annotations.NullMarked;
