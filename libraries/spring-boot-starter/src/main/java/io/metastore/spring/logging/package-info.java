/**
 * Levels of loggers: quiet defaults for the libraries inside MetaStore, and levels that change
 * while the application runs.
 *
 * <p>This package uses no other package of the starter, and has no threads of its own.
 *
 * <p>All types of this package are internal, and any release may change them.
 */
@NullMarked
package io.metastore.spring.logging;

import org.jspecify.annotations.NullMarked;
