package io.metastore.support.model;

import io.metastore.api.error.ErrorCode;
import io.metastore.support.model.Command.AllAlarms;
import io.metastore.support.model.Command.AllLeases;
import io.metastore.support.model.Command.Compact;
import io.metastore.support.model.Command.Delete;
import io.metastore.support.model.Command.Disarm;
import io.metastore.support.model.Command.Grant;
import io.metastore.support.model.Command.HashAt;
import io.metastore.support.model.Command.LeaseKeys;
import io.metastore.support.model.Command.Put;
import io.metastore.support.model.Command.Raise;
import io.metastore.support.model.Command.Range;
import io.metastore.support.model.Command.Revoke;
import io.metastore.support.model.Command.Stream;
import io.metastore.support.model.Command.Txn;
import io.metastore.support.model.Command.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reference model of a store: all keys and all events of every revision, and the leases. It keeps
 * compacted revisions, but refuses to read them.
 *
 * <p>A refused command changes nothing. Used by one thread.
 */
public final class Model {
  /** As in etcd: 285 years. */
  private static final long TTL_MAX = 9_000_000_000L;

  private static final long NEVER_COMPACTED = -1;

  private final Subject.Limits limits;
  // Both indexed by revision. Revision 0 does not exist, and revision 1 is that of the empty store.
  private final List<SortedMap<String, KeyState>> keys = new ArrayList<>();
  private final List<List<KeyChange>> events = new ArrayList<>();
  private final SortedMap<Long, Long> leases = new TreeMap<>();
  private final RaisedAlarms alarms = new RaisedAlarms();
  private long compacted = NEVER_COMPACTED;

  /** Creates the model of an empty store. */
  public Model(Subject.Limits limits) {
    this.limits = limits;
    for (int revision = 0; revision <= 1; revision++) {
      keys.add(new TreeMap<>());
      events.add(List.of());
    }
  }

  /** Returns the newest revision. */
  public long revision() {
    return keys.size() - 1L;
  }

  /** Returns the oldest revision that can be read. */
  public long oldest() {
    return Math.max(1, compacted);
  }

  /** Returns the live keys at a revision. */
  public SortedMap<String, KeyState> keys(long revision) {
    return keys.get(Math.toIntExact(revision));
  }

  /**
   * Returns the events of a revision in order, with the previous state of each key. At the
   * compacted revision and before it, the previous states cannot be read any more.
   */
  public List<KeyChange> events(long revision) {
    List<KeyChange> all = events.get(Math.toIntExact(revision));
    return revision > oldest() ? all : all.stream().map(KeyChange::withoutPrevious).toList();
  }

  /** Returns the leases with their TTLs in seconds. */
  public Map<Long, Long> leases() {
    return leases;
  }

  /** Returns the raised alarms. */
  public List<Command.Alarm> alarms() {
    return alarms.all();
  }

  /** Executes a command and returns its answer. */
  public Answer execute(Command command) {
    try {
      return switch (command) {
        case Range range -> range(range);
        case Put put -> put(put);
        case Delete delete -> delete(delete);
        case Txn txn -> txn(txn);
        case Compact compact -> compact(compact);
        case Grant grant -> grant(grant);
        case Revoke revoke -> revoke(revoke);
        case LeaseKeys lease -> leaseKeys(lease.id());
        case AllLeases all -> new Answer.LeaseIds(revision(), List.copyOf(leases.keySet()));
        case Watch watch -> watch(watch);
        case Stream stream -> stream(stream.range());
        case HashAt hash -> hash(hash.revision());
        case Raise raise -> new Answer.AlarmList(revision(), alarms.raise(raise.alarm()));
        case Disarm disarm -> new Answer.AlarmList(revision(), alarms.disarm(disarm.alarm()));
        case AllAlarms all -> new Answer.AlarmList(revision(), alarms.all());
      };
    } catch (Refusal refusal) {
      return new Answer.Refused(refusal.code());
    }
  }

  private Answer range(Range range) {
    RequestChecks.check(range, limits.txnOpsMax());
    alarms.checkRead();
    return read(range);
  }

  /** Answers a stream, which allows no sort order other than that of the keys, and no filter. */
  private Answer stream(Range range) {
    RequestChecks.check(range, limits.txnOpsMax());
    Refusal.when(
        range.sort().order() == Command.Order.DESCEND
            || (range.sort().order() == Command.Order.ASCEND
                && range.sort().target() != Command.Target.KEY),
        ErrorCode.RANGE_STREAM_ORDER);
    Refusal.when(!range.filter().equals(Command.Filter.NONE), ErrorCode.RANGE_STREAM_FILTER);
    alarms.checkRead();
    return read(range);
  }

  private Answer hash(long revision) {
    long at = revision <= 0 ? revision() : revision;
    Refusal.when(at < compacted, ErrorCode.COMPACTED);
    Refusal.when(at > revision(), ErrorCode.FUTURE_REV);
    return new Answer.Hashed(revision(), 0, compacted, at);
  }

  private Answer read(Range range) {
    long at = range.revision() <= 0 ? revision() : range.revision();
    Refusal.when(at > revision(), ErrorCode.FUTURE_REV);
    Refusal.when(at < compacted, ErrorCode.COMPACTED);
    return Ranges.of(range, keys(at).values(), revision());
  }

  private Answer put(Put put) {
    RequestChecks.check(put, limits.txnOpsMax());
    alarms.checkWrite(put);
    Refusal.when(lacksLease(put), ErrorCode.LEASE_NOT_FOUND);
    Refusal.when(lacksKey(put), ErrorCode.KEY_NOT_FOUND);
    return commit(new Changes(this), changes -> changes.put(put));
  }

  private Answer delete(Delete delete) {
    RequestChecks.check(delete, limits.txnOpsMax());
    alarms.checkWrite(delete);
    return commit(new Changes(this), changes -> changes.delete(delete));
  }

  private Answer txn(Txn txn) {
    RequestChecks.check(txn, limits.txnOpsMax());
    RequestChecks.checkOverlaps(txn);
    alarms.checkWrite(txn);
    ModelTxnPath path = ModelTxnPath.decide(txn, keys(revision()));
    path.check(this, new ArrayList<>());
    return commit(
        new Changes(this),
        changes -> {
          List<Answer> answers = path.run(changes);
          return new Answer.Executed(changes.revision(), path.succeeded(), answers);
        });
  }

  /** Returns whether a put names a lease that does not exist. */
  boolean lacksLease(Put put) {
    return put.lease() != 0 && !leases.containsKey(put.lease());
  }

  /** Returns whether a put keeps the value or lease of a key that does not exist. */
  boolean lacksKey(Put put) {
    return (put.ignoreValue() || put.ignoreLease()) && !keys(revision()).containsKey(put.key());
  }

  /**
   * Checks the revision of a range inside a transaction. Unlike elsewhere, a negative revision does
   * not mean the newest.
   */
  void checkRevision(Range range) {
    Refusal.when(range.revision() > revision(), ErrorCode.FUTURE_REV);
    Refusal.when(range.revision() != 0 && range.revision() < compacted, ErrorCode.COMPACTED);
  }

  private interface Work {
    Answer on(Changes changes);
  }

  /** Applies changes that were checked; the revision advances if anything changed. */
  private Answer commit(Changes changes, Work work) {
    Answer answer = work.on(changes);
    if (!changes.events().isEmpty()) {
      keys.add(changes.keys());
      events.add(changes.events());
    }
    return answer;
  }

  private Answer compact(Compact compact) {
    alarms.checkWrite(compact);
    Refusal.when(compact.revision() <= compacted, ErrorCode.COMPACTED);
    Refusal.when(compact.revision() > revision(), ErrorCode.FUTURE_REV);
    compacted = compact.revision();
    return new Answer.Compacted(revision());
  }

  private Answer grant(Grant grant) {
    Refusal.when(grant.ttl() > TTL_MAX, ErrorCode.LEASE_TTL_TOO_LARGE);
    alarms.checkWrite(grant);
    Refusal.when(leases.containsKey(grant.id()), ErrorCode.LEASE_EXIST);
    long ttl = Math.max(grant.ttl(), limits.leaseTtlMin());
    leases.put(grant.id(), ttl);
    return new Answer.Granted(revision(), grant.id(), ttl);
  }

  private Answer revoke(Revoke revoke) {
    alarms.checkWrite(revoke);
    Refusal.when(!leases.containsKey(revoke.id()), ErrorCode.LEASE_NOT_FOUND);
    leases.remove(revoke.id());
    return commit(
        new Changes(this),
        changes -> {
          attached(revoke.id()).forEach(changes::remove);
          return new Answer.Revoked(changes.revision());
        });
  }

  private Answer leaseKeys(long id) {
    return leases.containsKey(id)
        ? new Answer.LeaseDetails(revision(), id, leases.getOrDefault(id, 0L), attached(id))
        : new Answer.LeaseDetails(revision(), id, -1, List.of());
  }

  /** Returns the keys that are attached to a lease. */
  private List<String> attached(long id) {
    return keys(revision()).values().stream()
        .filter(key -> key.lease() == id)
        .map(KeyState::key)
        .toList();
  }

  private Answer watch(Watch watch) {
    if (watch.from() < compacted) {
      return new Answer.EventsCompacted(compacted);
    }
    List<KeyChange> received = new ArrayList<>();
    for (long at = watch.from(); at <= revision(); at++) {
      for (KeyChange event : events(at)) {
        if (watch.keys().contains(event.key().key())
            && (event.put() ? watch.puts() : watch.deletes())) {
          received.add(watch.prevKv() ? event : event.withoutPrevious());
        }
      }
    }
    return new Answer.Events(received);
  }
}
