/**
 * Structured concurrency. Every background activity of a node is a task of a {@link
 * io.metastore.core.task.TaskScope}. One component owns the scope, and the task ends with it at the
 * latest.
 *
 * <pre>
 *   try (TaskScope scope = TaskScope.open("flush")) {
 *     scope.fork("loop", this::flushLoop);          runs on a virtual thread named flush/loop
 *     ...
 *   }                                               interrupts the loop and waits for its end
 * </pre>
 *
 * <p>The JDK's {@code StructuredTaskScope} is a preview API that changes from release to release,
 * and it ties class files to one JDK. This package replaces it, with the JDK's method names. {@link
 * io.metastore.core.task.ThreadPool} runs the work of requests that would hold the carrier of a
 * virtual thread, and {@link io.metastore.core.task.ScopeTimer} has delays and timeouts. A {@link
 * io.metastore.core.task.Burst} saves hand-overs between threads. This package may use only the
 * API's errors and the log.
 */
@NullMarked
package io.metastore.core.task;

import org.jspecify.annotations.NullMarked;
