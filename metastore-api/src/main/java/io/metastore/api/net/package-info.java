/**
 * Meaning of URLs and host names, on which the server, its tools and the Java client agree.
 *
 * <p>It is not part of the public API: only MetaStore's own modules can read it. All types are
 * immutable or stateless, and use no other package of MetaStore.
 */
@NullMarked
package io.metastore.api.net;

import org.jspecify.annotations.NullMarked;
