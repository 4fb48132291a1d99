/**
 * etcd's JSON gateway: its gRPC methods for clients that speak HTTP and JSON.
 *
 * <p>{@link io.metastore.app.gateway.JsonGateway} finds the method of a path and starts a {@code
 * GatewayCall}. For the gRPC service this is one more call, with the same checks, limits, errors
 * and counters, so a new method needs nothing here but a row in {@code GatewayPaths}. Only the two
 * ends of the call differ: {@code JsonRequests} reads the client's messages from the body, and the
 * call writes the responses as one JSON object, or as one line each.
 *
 * <pre>
 *   POST /v3/kv/range   {"key":"Zm9v"}                    RangeRequest → KV/Range
 *                       {"header":{…},"kvs":[…]}        ← RangeResponse
 * </pre>
 *
 * <p>{@code JsonRequests} and {@code JsonWriter} work on the descriptors of the messages and know
 * no message by name. All code runs on the event loop of the connection, except for responses,
 * which come from the threads of the services.
 */
@NullMarked
package io.metastore.app.gateway;

import org.jspecify.annotations.NullMarked;
