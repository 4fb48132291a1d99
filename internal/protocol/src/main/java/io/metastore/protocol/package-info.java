/**
 * Rules of etcd's protocol that servers and tools both follow, and that the messages do not state.
 *
 * <p>It also has the causes and remedies of outages, which the tools and the log share. Stateless.
 */
@NullMarked
package io.metastore.protocol;

import org.jspecify.annotations.NullMarked;
