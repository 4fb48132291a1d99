/**
 * The services that open a store, and their lookup. Not for programs, which use the builders in
 * {@link io.metastore.api}. Those builders call this package, so the services have the types of
 * their options and of the store as parameters. Any thread may use it.
 */
@NullMarked
package io.metastore.api.provider;

import org.jspecify.annotations.NullMarked;
