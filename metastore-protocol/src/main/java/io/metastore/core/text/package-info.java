/**
 * Text formats that several modules write: strings in JSON.
 *
 * <p>The log lines, the HTTP API and the load generator's results all escape strings here, so that
 * they agree. Stateless; uses no other package of MetaStore.
 */
@NullMarked
package io.metastore.core.text;

import org.jspecify.annotations.NullMarked;
