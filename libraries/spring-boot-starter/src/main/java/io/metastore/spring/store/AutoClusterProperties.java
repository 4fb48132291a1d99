package io.metastore.spring.store;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of an embedded cluster that looks after its own members.
 *
 * @param token Text that all instances of the cluster have, and no others.
 * @param addresses Where to look for the instances, each as host:port. A name may have several IP
 *     addresses.
 * @param founders Number of instances that must meet to found a new cluster. By default 3.
 * @param replaceAfter Time after which a silent instance loses its place. By default 15s.
 * @param electionTimeout Time without a leader after which an election starts. By default 1s.
 * @param joinOnly Whether an instance with an empty directory never founds an empty cluster. By
 *     default false.
 */
@ConfigurationProperties(AutoClusterBinding.GROUP)
record AutoClusterProperties(
    @Nullable String token,
    @DefaultValue List<String> addresses,
    @Nullable Integer founders,
    @Nullable Duration replaceAfter,
    @Nullable Duration electionTimeout,
    @Nullable Boolean joinOnly) {}
