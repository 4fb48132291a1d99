/**
 * Check that the explorer and the simulation enter the fast paths and special cases that {@code
 * docs/internals/special-paths.md} lists.
 *
 * <p>Both load their own copy of the product's classes. {@link
 * io.metastore.raft.paths.SpecialPaths} puts a call of {@link io.metastore.raft.paths.Entered}
 * before each listed line of that copy.
 */
@NullMarked
package io.metastore.raft.paths;

import org.jspecify.annotations.NullMarked;
