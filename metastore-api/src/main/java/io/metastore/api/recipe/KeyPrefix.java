package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Delete;
import io.metastore.api.DeleteResult;
import io.metastore.api.KeyValue;
import io.metastore.api.Keys;
import io.metastore.api.LeaseStatus;
import io.metastore.api.Metastore;
import io.metastore.api.Operation;
import io.metastore.api.Put;
import io.metastore.api.PutResult;
import io.metastore.api.Range;
import io.metastore.api.RangeResult;
import io.metastore.api.Result;
import io.metastore.api.Txn;
import io.metastore.api.TxnResult;
import io.metastore.api.WatchEvent;
import io.metastore.api.WatchOptions;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import java.util.List;

/**
 * Translation between the keys of a {@linkplain Metastore#namespace namespace} and those of the
 * store: requests get the prefix, and results lose it. The key that equals the prefix is outside of
 * the namespace, because no key is empty.
 */
record KeyPrefix(Bytes prefix) {
  /** The smallest possible key. */
  private static final Bytes SMALLEST = Bytes.copyOf(new byte[] {0});

  Bytes add(Bytes key) {
    if (key.isEmpty()) {
      throw MetastoreException.of(ErrorCode.EMPTY_KEY);
    }
    return prefix.concat(key);
  }

  Keys add(Keys keys) {
    return switch (keys) {
      case Keys.One(Bytes key) -> Keys.one(add(key));
      case Keys.Between(Bytes from, Bytes to) -> new Keys.Between(start(from), add(to));
      // The prefix is UTF-8, which has no byte 0xff, so its keys have an upper bound.
      case Keys.From(Bytes from) ->
          new Keys.Between(start(from), ((Keys.Between) Keys.prefix(prefix)).to());
    };
  }

  private Bytes start(Bytes from) {
    return add(from.isEmpty() ? SMALLEST : from);
  }

  Range add(Range range) {
    return range.keys(add(range.keys()));
  }

  Put add(Put put) {
    return new Put(add(put.key()), put.value(), put.lease(), put.returnsPrevious());
  }

  Delete add(Delete delete) {
    return new Delete(add(delete.keys()), delete.returnsPrevious());
  }

  Txn add(Txn txn) {
    return Txn.of(
        txn.compares().stream().map(this::add).toList(),
        txn.success().stream().map(this::addToOperation).toList(),
        txn.failure().stream().map(this::addToOperation).toList());
  }

  private Compare add(Compare compare) {
    return compare.absolute()
        ? compare
        : new Compare(add(compare.keys()), compare.relation(), compare.operand());
  }

  private Operation addToOperation(Operation operation) {
    return switch (operation) {
      case Range range -> add(range);
      case Put put -> add(put);
      case Delete delete -> add(delete);
      case Txn txn -> add(txn);
    };
  }

  WatchOptions add(WatchOptions options) {
    // A store does not refuse a watch of the empty key, but watches the smallest key.
    Keys keys = options.keys().equals(Keys.one(Bytes.EMPTY)) ? Keys.one(SMALLEST) : options.keys();
    return new WatchOptions(
        add(keys), options.startRevision(), options.puts(), options.deletes(), options.previous());
  }

  /** Returns true if a key of the store is in the namespace. */
  boolean covers(Bytes key) {
    return key.size() > prefix.size() && key.startsWith(prefix);
  }

  Bytes strip(Bytes key) {
    if (!covers(key)) {
      throw new IllegalStateException("the key " + key + " is not below the prefix " + prefix);
    }
    return Bytes.copyOf(key.asByteBuffer().position(prefix.size()));
  }

  KeyValue strip(KeyValue entry) {
    return new KeyValue(
        strip(entry.key()),
        entry.value(),
        entry.createRevision(),
        entry.modRevision(),
        entry.version(),
        entry.lease());
  }

  private List<KeyValue> strip(List<KeyValue> entries) {
    return entries.stream().map(this::strip).toList();
  }

  RangeResult strip(RangeResult result) {
    return new RangeResult(
        result.revision(), strip(result.entries()), result.more(), result.count());
  }

  PutResult strip(PutResult result) {
    return new PutResult(result.revision(), result.previous().map(this::strip));
  }

  DeleteResult strip(DeleteResult result) {
    return new DeleteResult(result.revision(), result.deleted(), strip(result.previous()));
  }

  TxnResult strip(TxnResult result) {
    List<Result> results = result.results().stream().map(this::stripFromResult).toList();
    return new TxnResult(result.revision(), result.succeeded(), results);
  }

  private Result stripFromResult(Result result) {
    return switch (result) {
      case RangeResult range -> strip(range);
      case PutResult put -> strip(put);
      case DeleteResult delete -> strip(delete);
      case TxnResult txn -> strip(txn);
    };
  }

  WatchEvent strip(WatchEvent event) {
    return switch (event) {
      case WatchEvent.Stored stored ->
          new WatchEvent.Stored(strip(stored.entry()), event.previous().map(this::strip));
      case WatchEvent.Deleted deleted ->
          new WatchEvent.Deleted(
              strip(deleted.key()), deleted.revision(), event.previous().map(this::strip));
    };
  }

  /** Leaves out the keys of the lease that are outside of the namespace. */
  LeaseStatus strip(LeaseStatus status) {
    List<Bytes> keys = status.keys().stream().filter(this::covers).map(this::strip).toList();
    return new LeaseStatus(status.id(), status.ttl(), status.remaining(), keys);
  }
}
