/**
 * The contract kit of the storage SPI: {@link io.metastore.testkit.storage.StorageEngineContract}
 * tests every promise of {@link io.metastore.api.storage}, except for those listed below. An
 * engine's test class extends it and names the provider:
 *
 * <pre>{@code
 * final class MyEngineTest extends StorageEngineContract {
 *   @Override
 *   protected StorageEngineProvider provider() {
 *     return new MyEngineProvider();
 *   }
 * }
 * }</pre>
 *
 * <p>Random tests print their seed; {@code -Dmetastore.seed=N} repeats a run. Some tests start a
 * child process with the class path of the test, which creates the provider by its class name. The
 * tests start threads of their own; the engine under test must serve them as the SPI says.
 *
 * <p>No test can find a violation of these promises, so the author of an engine must take care of
 * them:
 *
 * <ul>
 *   <li>Flushed data and checkpoints survive a crash of the <em>machine</em>. The tests kill
 *       processes at random, but data that a process has written is then still in the system's
 *       cache. Only a power cut would show whether it is on the disk. {@code strace -f -e
 *       trace=fsync,fdatasync} of a test shows whether an engine flushes its files at all.
 *   <li>The message of a {@link io.metastore.api.storage.StorageException} tells an operator what
 *       to do. Tests only check that it has one line and names the file or directory.
 *   <li>A keyspace that a store lacks is created empty. Only another release writes such a store;
 *       our engines have tests of their own for it.
 *   <li>{@code sizes}, {@code statistics} and the provider's constructor are cheap. Tests only
 *       check that the constructor leaves no thread and no open file.
 *   <li>{@code reclaimSpace} does not block, and frees what it can. Tests only check that it ends
 *       and loses no data.
 *   <li>Stores and checkpoints of other engines are refused. Tests try the other engines on their
 *       class path, which are often none, and a directory with an unknown file.
 * </ul>
 */
@NullMarked
package io.metastore.testkit.storage;

import org.jspecify.annotations.NullMarked;
