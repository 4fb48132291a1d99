/**
 * Large values in the form in which they are replicated and stored.
 *
 * <p>The member that receives a large value packs it, once. The log, the peers, the archive and the
 * engine all get those bytes, and only a reader unpacks them. Any thread may use this package. It
 * uses only {@code core.message}.
 */
@NullMarked
package io.metastore.core.value;

import org.jspecify.annotations.NullMarked;
