/**
 * Configuration in the store: {@code spring.config.import=metastore:}, and its refresh.
 *
 * <p>While Boot reads its configuration, an import only marks its place among the property sources.
 * {@code ImportListener} opens the store and fills these places before the first bean is created.
 * Afterwards one thread applies all changes.
 *
 * <p>This package may use {@code store} and {@code logging}.
 *
 * <p>Applications may use only {@link io.metastore.spring.config.MetastoreConfigChangedEvent}. The
 * other types are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring.config;

import org.jspecify.annotations.NullMarked;
