/**
 * What the command line and the REST API share about the quotas of prefixes: the limits as people
 * type them, and the fields of a quota in JSON. The classes have no mutable state, and reach a
 * cluster only through the typed API.
 */
@NullMarked
package io.metastore.tools.quota;

import org.jspecify.annotations.NullMarked;
