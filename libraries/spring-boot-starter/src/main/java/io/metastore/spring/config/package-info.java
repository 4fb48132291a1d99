/**
 * Configuration in the store: {@code spring.config.import=metastore:}, and its refresh.
 *
 * <p>Two rules hold. Stored documents give the same beans as the same documents in Boot's files.
 * After a change, the beans equal those of a new start, and no reader sees a half-made value.
 *
 * <p>Profiles and tests choose the store, so the store cannot be open while Boot reads its files.
 * An import then only leaves marks among the property sources. Before the first bean is created,
 * {@code ImportListener} opens the store, and {@code ConfigDataPass} lets Boot read the documents.
 * Afterwards one thread repeats that pass for each change, and runs {@code BeanRefresh}.
 *
 * <p>This package may use {@code store} and {@code logging}.
 *
 * <p>Applications may use only {@link io.metastore.spring.config.MetastoreConfigChangedEvent}. The
 * other types are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring.config;

import org.jspecify.annotations.NullMarked;
