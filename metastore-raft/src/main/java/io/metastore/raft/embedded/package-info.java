/**
 * Embedded stores, which {@link io.metastore.api.EmbeddedSetup#open} opens. Each consists of a node
 * in this JVM, the typed API over it, and a port for etcd's clients if the options have one.
 *
 * <p>Thread-safe. Opening and closing run on the caller's thread.
 *
 * <p>A program reaches {@code NodeProvider} through {@code ServiceLoader}, so that the API needs no
 * dependency on this module. This package may use the root package, {@code backup}, {@code
 * directory} and {@code options}.
 */
@NullMarked
package io.metastore.raft.embedded;

import org.jspecify.annotations.NullMarked;
