/**
 * Connections between the members of a cluster: requests and answers, over the built-in transport
 * or that of a {@link io.metastore.raft.transport.PeerTransportProvider}. The package knows neither
 * Raft nor the store; what a request means is decided by its {@link
 * io.metastore.raft.transport.RequestHandler}.
 *
 * <pre>
 *   PeerLink             the connections that stay open to each member, one for each Lane
 *   SharedConnection     one of these, with many requests at a time
 *   SerialConnection     a short connection with one request at a time: probes and introductions
 *   Dialer               opens a connection of either kind: route, greeting, handshake
 *   PeerListener         the peer port; IncomingConnections admits and checks its connections
 *   PeerRoutes           which of a member's URLs and IP addresses a connection takes
 *   PeerTls              certificates of this member, and whom it trusts
 *   TlsChoice            which ports have TLS, while a cluster switches to it
 *   PeerKey              the key that members prove: CallerProof, CalleeProof
 *   KeyFetch             how a member gets that key; KeyApplicant is the other end
 *   PeerTransport        the protocol below all these, with its PeerChannel and PeerPort
 *   BuiltInTransport     frames over TCP or Unix sockets: FrameChannel, FramePort, FrameSocket
 * </pre>
 *
 * <p>A connection begins with a greeting in each direction: the sender's cluster and member id. The
 * side that connects checks that the wanted member answers, and asks the question of its {@link
 * io.metastore.raft.transport.Handshake} first. In the built-in transport a magic number precedes
 * the greeting, and frames follow: length (4 bytes), kind (1), call (8), body. An answer has the
 * call number of its request.
 *
 * <p>Log entries are sent and answered on one thread each, without a hand-over in between, because
 * every acknowledged write waits for them.
 *
 * <p>This package may use {@code log} and {@code options}.
 */
@NullMarked
package io.metastore.raft.transport;

import org.jspecify.annotations.NullMarked;
