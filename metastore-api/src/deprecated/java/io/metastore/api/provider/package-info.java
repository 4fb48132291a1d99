/** Former names of the services behind {@link io.metastore.api.Metastore}, all deprecated. */
@NullMarked
package io.metastore.api.provider;

import org.jspecify.annotations.NullMarked;
