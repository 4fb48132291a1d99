/**
 * The places that hold backups, such as a directory or a bucket. Only for MetaStore's own modules.
 */
@NullMarked
package io.metastore.api.destination;

import org.jspecify.annotations.NullMarked;
