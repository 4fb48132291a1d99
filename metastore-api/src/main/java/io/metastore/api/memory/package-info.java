/**
 * The memory of a member: one amount, the plan of its shares, and the pools through which the
 * shares are reserved (ADR 55). No other package reads the size of the heap.
 *
 * <p>It is not part of the public API: only MetaStore's own modules can read it. No method blocks,
 * and the types use no other package of MetaStore.
 */
@NullMarked
package io.metastore.api.memory;

import org.jspecify.annotations.NullMarked;
