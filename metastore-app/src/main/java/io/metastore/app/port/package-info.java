/**
 * Listening sockets of a server. {@link io.metastore.app.port.ClientPort} serves gRPC and HTTP on
 * the same addresses. {@link io.metastore.app.port.HttpPort} serves HTTP only. For both, {@code
 * PortNegotiator} selects HTTP/1.1 or HTTP/2 for each connection, and {@code ConnectionGate} limits
 * the number of connections.
 *
 * <p>Each port owns its sockets and event loops. Handlers run on the event loops and must not
 * block.
 */
@NullMarked
package io.metastore.app.port;

import org.jspecify.annotations.NullMarked;
