/**
 * Checks of etcd's guarantees for watches, each on its own, on the events that a watcher received.
 *
 * <p>A test records a watch over all its streams as a {@link
 * io.metastore.support.watch.RecordedWatch}. It gets the real history from another source, such as
 * the model or a log of acknowledged writes, as an {@link io.metastore.support.watch.EventHistory}.
 * {@link io.metastore.support.watch.WatchGuarantee} then returns the broken guarantees. The
 * guarantees are those of etcd's API guarantees page, checked as etcd's own robustness tests do.
 *
 * <p>All classes are immutable values or pure functions, so any thread may use them.
 */
@NullMarked
package io.metastore.support.watch;

import org.jspecify.annotations.NullMarked;
