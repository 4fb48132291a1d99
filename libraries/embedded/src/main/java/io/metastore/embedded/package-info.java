/**
 * The only source of {@code metastore-embedded}: its loggers, and the hooks for {@code
 * metastore-junit}. The build copies everything else from other jars into the packages below {@code
 * io.metastore.embedded.shaded}, and changes this package's references to them (ADR 60).
 * Thread-safe.
 */
@NullMarked
package io.metastore.embedded;

import org.jspecify.annotations.NullMarked;
