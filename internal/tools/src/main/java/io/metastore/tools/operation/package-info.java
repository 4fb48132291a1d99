/**
 * The commands {@code metastore migrate}, {@code metastore upgrade} and {@code metastore snapshot
 * verify}, which concern a cluster as a whole, and the pipes of all snapshot commands. {@code
 * migrate} has two clusters, so it uses a context only if a flag names it.
 *
 * <p>A command runs on the main thread, and returns one of the {@link
 * io.metastore.tools.ExitCodes}.
 */
@NullMarked
package io.metastore.tools.operation;

import org.jspecify.annotations.NullMarked;
