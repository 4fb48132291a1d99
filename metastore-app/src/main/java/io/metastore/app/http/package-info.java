/**
 * Server for HTTP/1.1 and HTTP/2, with the endpoints for health, version and metrics.
 *
 * <p>An {@link io.metastore.app.http.Endpoint} gets an {@link io.metastore.app.http.HttpExchange}:
 * the request with its headers, its whole body and its sender, and the means to answer it. There
 * are two kinds of responses:
 *
 * <pre>
 *   exchange.reply(HttpReply.json(200, "{}"));                    whole, now or from any thread
 *
 *   exchange.listen(listener);                                    told of ready() and ended()
 *   HttpStream lines = exchange.stream(200, HttpReply.JSON);      in parts, for as long as needed
 *   lines.write(part);
 *   lines.end();
 * </pre>
 *
 * <p>A stream takes parts at any rate, and {@code isReady} says when to wait for a slow client. An
 * endpoint that works for a long time, or holds something for its client, listens for the client's
 * end.
 *
 * <p>{@link io.metastore.app.http.Router} selects the endpoint by the path. {@link
 * io.metastore.app.http.HttpConnections} has the limits of a port. {@code HttpConnection} reads the
 * requests of HTTP/1.1, and {@code Http2Requests} those of HTTP/2. Both run on an event loop, so
 * endpoints must not block. An endpoint does not know which version its client uses.
 */
@NullMarked
package io.metastore.app.http;

import org.jspecify.annotations.NullMarked;
