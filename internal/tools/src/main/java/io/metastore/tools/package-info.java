/**
 * Parts that the commands of {@code metastore} share. The packages below have the commands that
 * need no member in their process. Each command is a class; metastore-app lists them in its command
 * line.
 *
 * <p>Commands run on the main thread. They print to the streams that they are given, and return one
 * of the {@link io.metastore.tools.ExitCodes}.
 */
@NullMarked
package io.metastore.tools;

import org.jspecify.annotations.NullMarked;
