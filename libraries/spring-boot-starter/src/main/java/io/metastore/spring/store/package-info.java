/**
 * The properties {@code metastore.*}, their checks, and the store that they describe. Also the
 * conditions under which the starter adds its beans.
 *
 * <p>Everything here runs on the thread that starts the application. No message contains a
 * password. This package uses no other package of the starter.
 *
 * <p>Applications may use only {@link io.metastore.spring.store.StoreCustomizer}. The other types
 * are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring.store;

import org.jspecify.annotations.NullMarked;
