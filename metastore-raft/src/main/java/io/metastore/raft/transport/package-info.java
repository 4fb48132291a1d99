/**
 * Connections between the members of a cluster: framed requests and answers over TCP or Unix
 * sockets. The package knows neither Raft nor the store; what a request means is decided by its
 * {@link io.metastore.raft.transport.RequestHandler}.
 *
 * <pre>
 *   PeerListener       the peer port: accepts connections, hands requests to the handler
 *   SerialConnection   one request at a time: log entries and heartbeats
 *   PeerLink           many requests at a time, to any member: votes, proposals, questions
 *   FrameSocket        one socket with its greeting and its frames
 *   PeerRoutes         which of a member's URLs and IP addresses a connection takes
 *   PeerTls            certificates of this member, and whom it trusts; below the frames
 * </pre>
 *
 * <p>A connection begins with a greeting in each direction: a magic number and the sender's cluster
 * and member id. The side that connects checks that the wanted member answers, and asks the
 * question of its {@link io.metastore.raft.transport.Handshake} first. Frames follow: length (4
 * bytes), kind (1), call (8), body. An answer has the call number of its request.
 *
 * <p>Log entries are sent and answered on one thread each, without a hand-over in between, because
 * every acknowledged write waits for them. All other requests share a connection for each purpose
 * and member.
 *
 * <p>This package may use {@code log} and {@code options}.
 */
@NullMarked
package io.metastore.raft.transport;

import org.jspecify.annotations.NullMarked;
