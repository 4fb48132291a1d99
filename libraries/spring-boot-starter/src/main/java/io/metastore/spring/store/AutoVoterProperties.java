package io.metastore.spring.store;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Properties of automatic membership that bound the number of voters.
 *
 * @param voters Number of instances with a vote, 3 or 5. By default 3.
 * @param minVoters Number of voters below which the cluster never shrinks. By default 3, once it
 *     has three. With 1, the last instance goes on alone. With 1 or 2, that size counts as healthy.
 */
@ConfigurationProperties(AutoClusterBinding.GROUP)
record AutoVoterProperties(@Nullable Integer voters, @Nullable Integer minVoters) {}
