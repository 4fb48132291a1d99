/**
 * Tests of the guarantees of watches over the network. Clients write and watch through broken
 * connections and a killed server, and every response is recorded.
 *
 * <p>{@link io.metastore.app.watching.ReconnectingWatch} records the responses. {@link
 * io.metastore.app.watching.KeyHistory} reads the actual history at every revision. The test
 * support compares both. Each watch, each writer and the test have a thread of their own.
 */
@NullMarked
package io.metastore.app.watching;

import org.jspecify.annotations.NullMarked;
