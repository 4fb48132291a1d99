/**
 * Migration of data directories that earlier releases have written.
 *
 * <p>The starting thread runs it, before any other part of the member opens the directory. A crash
 * at any point leaves a directory that the next start migrates (ADR 47).
 *
 * <p>This package may use {@code directory}, {@code options} and {@code ratis.file}.
 */
@NullMarked
package io.metastore.raft.format;

import org.jspecify.annotations.NullMarked;
