/**
 * Multi-version storage of keys on an ordered engine.
 *
 * <p>{@code CURRENT} contains the newest record of every live key. A write moves the replaced
 * record to {@code VERSIONS}, under user key and revision, and records the changed key in {@code
 * LOG}; a delete leaves a tombstone in {@code VERSIONS}. So a read at the newest revision is one
 * get or one scan. Entries of {@code LOG} share pages, see {@code LogPage}.
 *
 * <pre>
 *   rev 2: put a=x    CURRENT a → (create 2, mod 2, x)  LOG 2.0 → put a
 *   rev 3: put a=y    CURRENT a → (create 2, mod 3, y)  VERSIONS a@2 → x         LOG 3.0 → put a
 *   rev 4: delete a   CURRENT –                         VERSIONS a@3 → y, a@4→†  LOG 4.0 → delete a
 * </pre>
 *
 * <p>A large value is not in its record, but {@linkplain io.metastore.core.mvcc.SeparateValues in
 * {@code VALUES}}. Only the record's header moves.
 *
 * <p>A compaction moves a mark, and from then on nothing below it can be read. Data that only such
 * reads needed is removed later, in {@linkplain io.metastore.core.compact.PurgeStep bounded steps}.
 * The mark alone determines the {@linkplain io.metastore.core.compact.Retention retained} versions.
 *
 * <p>{@code LEASE} contains the leases and the keys attached to them. Every put and delete keeps it
 * up to date. It has no clock: the leader keeps the deadlines, in {@link io.metastore.core.lease}.
 *
 * <p>{@link io.metastore.core.mvcc.MvccWriter} belongs to the apply thread. Readers on any thread
 * see only {@link io.metastore.core.mvcc.PublishedView}s. Nothing here reads a clock, uses random
 * numbers or depends on hash order, because every member must store the same records.
 */
@NullMarked
package io.metastore.core.mvcc;

import org.jspecify.annotations.NullMarked;
