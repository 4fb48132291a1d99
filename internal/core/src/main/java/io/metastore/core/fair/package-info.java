/**
 * The rules by which callers share a member (ADR 88). Each call carries a {@code Ticket}, which
 * names its {@code Flow}.
 *
 * <ul>
 *   <li>{@code FairQueue} says who is next. {@code FairPool} puts it before threads, and {@code
 *       Places} before memory.
 *   <li>{@code Holdings} says how much room a caller must leave to the others.
 *   <li>{@code SlowReaders} says when a client that does not read loses its call.
 * </ul>
 *
 * <p>Nothing here blocks or owns a thread. Uses only {@code core.task} and the API.
 */
@NullMarked
package io.metastore.core.fair;

import org.jspecify.annotations.NullMarked;
