package io.metastore.spring.store;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Properties of automatic membership that may differ between the instances.
 *
 * @param enabled Whether this instance looks for the others. If false, it has a store of its own.
 *     By default true if another property of this group is set.
 * @param startTimeout Time that the start waits for a place in the cluster. By default 5m.
 * @param peerUrl URL at which the others reach this instance. By default the instance chooses it.
 * @param listenAddress Host and port to listen on for the others. By default those of the peer URL.
 * @param recoveryCode Code from the log that recovers a cluster whose majority is lost for good.
 * @param zone Zone in which this instance runs. Free votes are spread over the zones.
 * @param node Machine on which this instance runs. Free votes are spread over the zones, and then
 *     over the machines.
 */
@ConfigurationProperties(AutoClusterBinding.GROUP)
record AutoInstanceProperties(
    @Nullable Boolean enabled,
    @Nullable Duration startTimeout,
    @Nullable String peerUrl,
    @Nullable String listenAddress,
    @Nullable String recoveryCode,
    @Nullable String zone,
    @Nullable String node) {}
