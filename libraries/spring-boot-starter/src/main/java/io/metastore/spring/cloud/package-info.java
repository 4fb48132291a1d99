/**
 * Spring Cloud on a store: registration, discovery, and the refresh of {@code @RefreshScope} beans.
 *
 * <p>Each service is an {@link io.metastore.api.InstanceRegistry}, so an instance has the key
 * {@code /services/NAME/ID}. Its value is a URL whose query has the metadata.
 *
 * <p>Thread-safe. The only thread of the package repeats a failed first lookup. The package uses
 * the packages {@code store} and {@code config}.
 *
 * <p>All types of this package are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring.cloud;

import org.jspecify.annotations.NullMarked;
