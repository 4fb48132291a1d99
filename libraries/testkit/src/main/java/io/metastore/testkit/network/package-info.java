/**
 * Free ports, and a TCP proxy with faults. For {@code metastore-junit}, not for programs.
 *
 * <p>All types are thread-safe. Virtual threads, which end with their link, carry the bytes. The
 * package uses the JDK only.
 */
@NullMarked
package io.metastore.testkit.network;

import org.jspecify.annotations.NullMarked;
