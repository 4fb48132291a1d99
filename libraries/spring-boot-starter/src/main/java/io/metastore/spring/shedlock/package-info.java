/**
 * ShedLock's {@code LockProvider} on a store.
 *
 * <p>The package has no threads of its own. It uses neither Spring nor any other package of the
 * starter, so it also works in programs without Spring.
 */
@NullMarked
package io.metastore.spring.shedlock;

import org.jspecify.annotations.NullMarked;
