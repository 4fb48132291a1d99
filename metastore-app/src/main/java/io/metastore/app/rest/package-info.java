/**
 * HTTP API for people: keys, their history, leases, locks, members and users as resources, without
 * Base64.
 *
 * <pre>
 *   GET /kv/greeting                                  HttpCall
 *     → RestApi finds the route                       KeyResource
 *     → KV/Range {"key":"greeting"}                   ServiceCall, inside this process
 *     ← 200, ETag: "5", the bytes of the value        HttpReply
 * </pre>
 *
 * <p>{@link io.metastore.app.rest.RestApi} has the table of routes. A route gets an {@code
 * ApiRequest}: its parameters, and calls of the gRPC methods of this server, which check the
 * caller's permissions and apply all limits. So a resource only translates. {@code Problem} turns
 * the status of a call into an HTTP status.
 *
 * <p>The file {@code openapi.json} describes the API for programs, and a test compares it with the
 * running server. Resources run on the event loop of the connection, and on the threads that
 * complete the calls, so they must not block. A request that takes many calls runs on a thread of
 * {@link io.metastore.app.rest.Workers}, where {@code CallerStore} has the typed API over the same
 * gRPC methods.
 */
@NullMarked
package io.metastore.app.rest;

import org.jspecify.annotations.NullMarked;
