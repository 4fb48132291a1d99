/**
 * Spring Integration's {@code LockRegistry} on the locks of a store.
 *
 * <p>Thread-safe. The package has no threads of its own, and uses no other package of the starter.
 *
 * <p>Applications may use only {@link io.metastore.spring.lock.MetastoreLockRegistry} and {@link
 * io.metastore.spring.lock.FencedLock}. The other types are internal, and any release may change
 * them.
 */
@NullMarked
package io.metastore.spring.lock;

import org.jspecify.annotations.NullMarked;
