package io.metastore.raft.autopilot;

import io.metastore.core.message.LastEntry;
import java.util.List;

/**
 * What a member leaves in the archive at an orderly stop. It does not run again before it has
 * withdrawn the note. Immutable.
 *
 * @param term its current term, in which it may have voted without getting an entry
 * @param end term of its last entry, and an index after which it has acknowledged no write
 * @param voters ids of the voters in its configuration
 */
record StopNote(long member, long term, LastEntry end, List<Long> voters) {}
