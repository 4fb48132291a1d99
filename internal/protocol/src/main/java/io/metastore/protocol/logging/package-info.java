/**
 * Log lines with keys and values, for whichever version of SLF4J a program has, and the list of a
 * member's recent events. A line belongs to the thread that builds it. Uses no other package of
 * MetaStore.
 */
@NullMarked
package io.metastore.protocol.logging;

import org.jspecify.annotations.NullMarked;
