/**
 * Tests of three members in three processes, under load from clients of all of them. Members are
 * killed, paused, isolated, delayed, replaced and joined by others, and their disks and clocks
 * fail. {@link io.metastore.app.cluster.FaultRun} runs the faults and lists the checks after each
 * of them.
 *
 * <p>Each test names the faults that it usually runs. {@code -Dmetastore.faults.only=FULL} selects
 * the faults with that pattern in their names instead. A fault that the machine does not support is
 * skipped, and the report has the reason.
 */
@NullMarked
package io.metastore.app.cluster;

import org.jspecify.annotations.NullMarked;
