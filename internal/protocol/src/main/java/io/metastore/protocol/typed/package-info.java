/**
 * Implementation of {@link io.metastore.api.Metastore} over etcd's messages. It is the same for a
 * node in this JVM and for servers over a network; the difference is behind {@link
 * io.metastore.protocol.typed.StorePort}.
 *
 * <pre>
 *   store.put("a", "x")                                  the caller's thread
 *     ToMessages.put          → PutRequest
 *     StorePort.call(PUT, …)  → future of a PutResponse  NodePort, or GrpcPort of the client
 *     Responses.awaitWrite    → waits; failures become MetastoreExceptions
 *     FromMessages.put        → PutResult
 * </pre>
 *
 * <p>Calls run on the caller's thread, which waits. One platform thread renews all leases of a
 * store. A watch has no thread: its events arrive on the threads of the node or of the client.
 *
 * <p>May use the API module, etcd's messages, and task scopes.
 */
@NullMarked
package io.metastore.protocol.typed;

import org.jspecify.annotations.NullMarked;
