/**
 * Test hooks of a member. Every running member implements {@link
 * io.metastore.raft.testing.TestHooks}; only the module {@code io.metastore.junit} can see the
 * package:
 *
 * <pre>
 *   ((TestHooks) node).ignore(Set.of(other));
 * </pre>
 *
 * <p>Thread-safe; no call blocks.
 *
 * <p>This package uses no other one of the module.
 */
@NullMarked
package io.metastore.raft.testing;

import org.jspecify.annotations.NullMarked;
