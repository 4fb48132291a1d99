/**
 * The origins of revisions: when each was made, and by whom (ADR 72).
 *
 * <p>{@link io.metastore.core.origin.OriginWriter} belongs to the apply thread, or to a restore.
 * Readers work on any thread, with a view that their caller holds. Nothing here reads a clock.
 *
 * <p>Uses {@code core.mvcc} and {@code core.member}.
 */
@NullMarked
package io.metastore.core.origin;

import org.jspecify.annotations.NullMarked;
