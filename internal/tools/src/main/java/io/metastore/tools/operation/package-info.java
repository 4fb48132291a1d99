/**
 * The commands {@code metastore migrate} and {@code metastore upgrade}, which change a cluster as a
 * whole. They use a context only if a flag names it.
 *
 * <p>A command runs on the main thread, and returns one of the {@link
 * io.metastore.tools.ExitCodes}.
 */
@NullMarked
package io.metastore.tools.operation;

import org.jspecify.annotations.NullMarked;
