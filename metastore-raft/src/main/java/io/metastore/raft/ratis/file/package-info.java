/**
 * Checks and repairs of the log's files at a start. Ratis mistakes some damage for the end of the
 * log, and deletes files without entries. These classes refuse a log that has lost acknowledged
 * entries, and repair the states that a crash leaves.
 *
 * <p>Used by one thread, before Ratis opens the files.
 *
 * <p>This package may use {@code options} and {@code core.apply}. Its refusals name the file, the
 * offset and the remedy.
 */
@NullMarked
package io.metastore.raft.ratis.file;

import org.jspecify.annotations.NullMarked;
