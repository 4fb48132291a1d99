/**
 * The program {@code metastore}. {@link io.metastore.app.Main} is its entry point. {@code app.cli}
 * has the commands, {@code app.server} the server that {@code metastore serve} runs.
 *
 * <p>This package runs on the main thread. It may use every other package of the application, and
 * none of them uses it.
 */
@NullMarked
package io.metastore.app;

import org.jspecify.annotations.NullMarked;
