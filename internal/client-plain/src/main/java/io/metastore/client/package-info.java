/**
 * The client behind {@link io.metastore.api.Metastore#remote}, for our servers and etcd's. It sends
 * etcd's messages over gRPC.
 *
 * <p>Each client has one {@link io.metastore.client.ClusterConnection}: a gRPC channel for each
 * endpoint, and one event loop. {@link io.metastore.client.EndpointFailover} chooses the endpoint.
 * All callbacks run on the event loop and never block; a caller waits on its own thread for a
 * future. Example of a {@code put}: {@link io.metastore.client.GrpcPort} makes an {@link
 * io.metastore.client.RetryingCall}, which adds the token of the {@link
 * io.metastore.client.Session}, sends the request and completes the caller's future. If the
 * connection breaks before the request was sent, the request is sent again after a pause. If it
 * breaks later, the put may have been executed, and the caller gets an {@code
 * UnknownOutcomeException}.
 *
 * <p>Our own tools use the same messages without the typed API, on one thread that blocks: {@link
 * io.metastore.client.RemoteMember} is one member, {@link io.metastore.client.RemoteCluster} waits
 * for any member, and {@link io.metastore.client.RemoteSnapshot} fetches a snapshot.
 *
 * <p>The package knows metastore-protocol, and nothing of our server.
 */
@NullMarked
package io.metastore.client;

import org.jspecify.annotations.NullMarked;
