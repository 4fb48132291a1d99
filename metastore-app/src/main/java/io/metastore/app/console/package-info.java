/**
 * Files of the web console at {@code /ui/}.
 *
 * <p>The console is a program for browsers, in the resources of this package. It calls the REST API
 * with the user's own credentials, so this package knows nothing of the store.
 */
@NullMarked
package io.metastore.app.console;

import org.jspecify.annotations.NullMarked;
