/**
 * Replies of any size, in bounded memory (ADR 57).
 *
 * <p>A {@code ReplyCollector} puts the first records of a reply into its message. For the rest it
 * holds the view, and leaves a placeholder in the message, which is then called an outline. The
 * reply waits for a place in {@code LargeReplies}, and is read twice: once for its size, which gRPC
 * sends first, and once in pieces, as fast as the client receives them. {@code HeldReply} owns its
 * memory, its views and its place until it ends.
 *
 * <pre>
 *   range a..z    outline   kvs: a b c ⟨0⟩   count: 26
 *                 list 0    d..z of the held view, 300 MB
 * </pre>
 *
 * <p>A write holds the state before its delete, or at its range, in the same way. {@code
 * WriteCheck} refuses a write with too large a reply before it is proposed, so the size of a reply
 * never changes what a member applies.
 *
 * <p>Records are collected on a scan thread or the apply thread, and read on the threads of {@code
 * LargeReplies}. Uses {@code core.mvcc} and {@code core.mvcc.range}.
 */
@NullMarked
package io.metastore.core.reply;

import org.jspecify.annotations.NullMarked;
