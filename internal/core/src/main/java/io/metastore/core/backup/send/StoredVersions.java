package io.metastore.core.backup.send;

import com.google.protobuf.UnsafeByteOperations;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.core.message.KeyValue;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.VersionKey;

/** Reader of single versions from a view, which the caller holds. */
record StoredVersions(StorageView view) implements EtcdFileBuilder.Versions {
  @Override
  public KeyValue read(byte[] key, long main, int sub) {
    Revision revision = new Revision(main, sub);
    return view.get(Keyspace.CURRENT, key)
        .map(KeyRecord::decode)
        .filter(newest -> newest.modRevision().equals(revision))
        .or(
            () ->
                view.get(Keyspace.VERSIONS, VersionKey.encode(key, revision))
                    .map(KeyRecord::decode))
        .orElseThrow(() -> new StorageException("the version of " + revision + " is missing"))
        .toKeyValue(UnsafeByteOperations.unsafeWrap(key));
  }
}
