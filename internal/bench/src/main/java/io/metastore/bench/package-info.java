/**
 * Commands of {@code metastore bench}, a load generator for any server with etcd's API, and their
 * options.
 *
 * <p>A command checks its options, opens connections, and runs loads on them: a preparation, a
 * warm-up, the measurement. {@link io.metastore.bench.BenchRun} has these steps for single requests
 * and {@link io.metastore.bench.WatchRun} for watches. The main thread executes all of it. It only
 * waits and shows progress while the event loops of the connections send and receive.
 *
 * <p>The packages below depend on each other in one direction: {@code result} prints the
 * measurements of {@code load}, and {@code load} sends its requests through {@code client}. {@code
 * delay} stands alone. Only this package uses picocli. The load generator uses etcd's messages, a
 * few utilities of metastore-protocol and the connection flags and output of metastore-tools, and
 * nothing of the server.
 */
@NullMarked
package io.metastore.bench;

import org.jspecify.annotations.NullMarked;
