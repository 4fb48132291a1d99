/**
 * The search for the prefixes that matter among many keys, for the reports of size and of traffic.
 *
 * <p>A search belongs to one thread.
 */
@NullMarked
package io.metastore.app.prefix;

import org.jspecify.annotations.NullMarked;
