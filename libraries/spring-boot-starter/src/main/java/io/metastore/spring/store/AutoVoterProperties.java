package io.metastore.spring.store;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Properties of automatic membership that bound the number of voters.
 *
 * @param voters Number of instances with a vote, 3 or 5. By default 3.
 * @param minVoters Number of voters below which the cluster never shrinks. With 3, it needs two
 *     running voters. By default 1.
 */
@ConfigurationProperties(AutoClusterBinding.GROUP)
record AutoVoterProperties(@Nullable Integer voters, @Nullable Integer minVoters) {}
