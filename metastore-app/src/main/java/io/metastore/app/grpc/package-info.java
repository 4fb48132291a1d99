/**
 * etcd's gRPC services over a {@link io.metastore.core.MetadataStore}.
 *
 * <p>{@link io.metastore.app.grpc.EtcdServices} registers the methods. There is one class for each
 * kind of method: {@code UnaryMethod}, {@code ServerStreamMethod}, {@code BidiMethod} and {@code
 * WatchMethod}. Each is a {@code ServedCall}, which checks one call, owns its ticket and its
 * memory, sends its responses, and ends it. {@code Callers} identifies the client.
 *
 * <p>Calls arrive on an event loop. The thread that completes the store's future sends the
 * response, so no thread waits for the store.
 */
@NullMarked
package io.metastore.app.grpc;

import org.jspecify.annotations.NullMarked;
