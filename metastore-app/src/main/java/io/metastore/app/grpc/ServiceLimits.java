package io.metastore.app.grpc;

import io.metastore.api.memory.MemoryBudget;
import java.time.Duration;

/**
 * Limits of the {@link EtcdServices}.
 *
 * @param electionTimeout after three of them without a leader, the streams of clients that demand
 *     one are ended
 * @param requestTimeout longest time for the response to a request, unless its client sets a
 *     shorter one
 * @param requestBytesMax largest request, without the overhead of its encoding
 * @param memory the member's budget, which has the shares for calls, requests and replies
 */
public record ServiceLimits(
    Duration electionTimeout, Duration requestTimeout, int requestBytesMax, MemoryBudget memory) {}
