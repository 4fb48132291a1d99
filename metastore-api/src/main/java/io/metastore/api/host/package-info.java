/**
 * What MetaStore's own stores offer to the recipes beyond the public interface: a place for shared
 * state, a timer, a backoff, and a notice before the store closes. Also what the libraries need to
 * live in another program. Not for programs. Any thread may use it.
 */
@NullMarked
package io.metastore.api.host;

import org.jspecify.annotations.NullMarked;
