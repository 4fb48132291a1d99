/**
 * Recording of the operations of a store's clients, and a check whether the recorded history is
 * linearizable.
 *
 * <p>The threads of a test share a {@link io.metastore.support.history.HistoryRecorder}, and tell
 * it when an operation begins and how it ended. {@link
 * io.metastore.support.history.LinearizabilityChecker} then searches, for each key on its own, for
 * an order of the operations that explains all answers. Operations that did not overlap must keep
 * the order in which they ran. {@link io.metastore.support.history.KeySearch} shows the search by
 * an example.
 *
 * <p>Recording is thread-safe, the other types are immutable values. The package knows nothing of
 * MetaStore: an adapter in a test maps the calls of a client to actions and outcomes.
 */
@NullMarked
package io.metastore.support.history;

import org.jspecify.annotations.NullMarked;
