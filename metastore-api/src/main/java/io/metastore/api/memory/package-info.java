/**
 * The memory budget of a member: one amount, and the table of its shares (ADR 55). No other package
 * reads the size of the heap.
 *
 * <p>It is not part of the public API: only MetaStore's own modules can read it. All types are
 * immutable, and use no other package of MetaStore.
 */
@NullMarked
package io.metastore.api.memory;

import org.jspecify.annotations.NullMarked;
