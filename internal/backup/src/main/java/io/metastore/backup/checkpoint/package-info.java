/**
 * Files of an engine's checkpoint, on their way into a backup or to another member. Everything runs
 * on the caller's thread.
 */
@NullMarked
package io.metastore.backup.checkpoint;

import org.jspecify.annotations.NullMarked;
