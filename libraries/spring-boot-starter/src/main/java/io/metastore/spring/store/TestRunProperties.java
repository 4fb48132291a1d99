package io.metastore.spring.store;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties that apply only in Spring's tests.
 *
 * @param joinCluster Whether a test becomes a member of the configured embedded cluster. If false,
 *     it gets an empty store in memory instead.
 */
@ConfigurationProperties("metastore.test")
record TestRunProperties(@DefaultValue("false") boolean joinCluster) {}
