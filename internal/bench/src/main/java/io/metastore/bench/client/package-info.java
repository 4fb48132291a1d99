/**
 * Connections of the load generator: channels of grpc-java that carry encoded messages.
 *
 * <p>A {@link io.metastore.bench.client.ConnectionPool} distributes its connections over a few
 * event loops. Any thread may send on a connection. Its event loop calls the receivers of answers,
 * which therefore must not block.
 */
@NullMarked
package io.metastore.bench.client;

import org.jspecify.annotations.NullMarked;
