package io.metastore.support.model;

import io.metastore.api.error.ErrorCode;
import java.util.List;
import java.util.Optional;

/** Answer to a client. The {@code revision} is that of the answer's header. */
public sealed interface Answer {
  /** Error: the command was refused and changed nothing. */
  record Refused(ErrorCode code) implements Answer {}

  /** Answer to {@link Command.Range}. */
  record Found(long revision, List<KeyState> keys, boolean more, long count) implements Answer {}

  /** Answer to {@link Command.Put}. */
  record Stored(long revision, Optional<KeyState> previous) implements Answer {}

  /** Answer to {@link Command.Delete}. */
  record Deleted(long revision, long deleted, List<KeyState> previous) implements Answer {}

  /**
   * Answer to {@link Command.Txn}.
   *
   * @param revision 0 for a nested transaction
   */
  record Executed(long revision, boolean succeeded, List<Answer> answers) implements Answer {}

  /**
   * Answer to {@link Command.HashAt}.
   *
   * @param hash the subject's hash; the model only knows which hashes must be equal
   */
  record Hashed(long revision, long hash, long compactRevision, long hashRevision)
      implements Answer {}

  /**
   * Answer to all commands about alarms.
   *
   * @param alarms sorted by kind, then member: all alarms, or the alarm that was raised or disarmed
   */
  record AlarmList(long revision, List<Command.Alarm> alarms) implements Answer {}

  /** Answer to {@link Command.Compact}. */
  record Compacted(long revision) implements Answer {}

  /** Answer to {@link Command.Grant}. */
  record Granted(long revision, long id, long ttl) implements Answer {}

  /** Answer to {@link Command.Revoke}. */
  record Revoked(long revision) implements Answer {}

  /**
   * Answer to {@link Command.LeaseKeys}.
   *
   * @param ttl the granted TTL in seconds; -1 when there is no such lease
   * @param keys sorted
   */
  record LeaseDetails(long revision, long id, long ttl, List<String> keys) implements Answer {}

  /**
   * Answer to {@link Command.AllLeases}.
   *
   * @param ids in ascending order
   */
  record LeaseIds(long revision, List<Long> ids) implements Answer {}

  /** Answer to {@link Command.Watch}. */
  record Events(List<KeyChange> events) implements Answer {}

  /** Answer to {@link Command.Watch} when its first revision is compacted. */
  record EventsCompacted(long compactRevision) implements Answer {}
}
