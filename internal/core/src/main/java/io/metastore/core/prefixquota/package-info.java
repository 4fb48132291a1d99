/**
 * Quotas by prefix (ADR 113). The following always holds:
 *
 * <ol>
 *   <li>The use of a quota changes only by commands of the log. So it is a function of the log
 *       position, and all members refuse the same writes. The progress of a purge has no effect.
 *   <li>A <em>complete</em> use equals a recount of the versions that the compaction mark retains.
 *   <li>Until its first count, a quota has only the writes since it was set. Until the count after
 *       a compaction, it has the use that it would have without that compaction.
 *   <li>A command is refused whole, and only if its puts take a quota beyond a limit.
 *   <li>The apply thread never scans the keys of a quota.
 * </ol>
 *
 * <pre>
 *   apply thread   QuotaLedger counts each write, and stores the use with each drain (QuotaRows)
 *   background     QuotaRecounter runs a UseScan on a view, and proposes the difference
 * </pre>
 */
@NullMarked
package io.metastore.core.prefixquota;

import org.jspecify.annotations.NullMarked;
