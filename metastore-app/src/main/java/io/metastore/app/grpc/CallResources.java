package io.metastore.app.grpc;

import io.metastore.app.http.UnreadResponses;
import io.metastore.core.task.TaskScope;
import java.util.concurrent.Semaphore;

/**
 * What the calls of all methods share. Thread-safe.
 *
 * @param replies memory for calls with one response
 * @param responses memory for streams. It is separate, so that unread replies pause no watch
 * @param exemptions see {@link StreamWindow#exemptions}
 * @param transfers threads that send large replies
 */
record CallResources(
    IncomingRequests requests,
    UnreadResponses replies,
    UnreadResponses responses,
    Semaphore exemptions,
    OpenStreams streams,
    TaskScope transfers) {}
