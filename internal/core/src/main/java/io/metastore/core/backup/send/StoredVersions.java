package io.metastore.core.backup.send;

import io.metastore.api.storage.StorageException;
import io.metastore.api.storage.StorageView;
import io.metastore.backup.etcd.EtcdFileBuilder;
import io.metastore.core.message.KeyValue;
import io.metastore.core.mvcc.KeyRecord;
import io.metastore.core.mvcc.Revision;
import io.metastore.core.mvcc.SeparateValues;

/** Reader of single versions from a view, which the caller holds. */
record StoredVersions(StorageView view) implements EtcdFileBuilder.Versions {
  @Override
  public KeyValue read(byte[] key, long main, int sub) {
    Revision revision = new Revision(main, sub);
    KeyRecord record =
        SeparateValues.find(view, key, revision)
            .orElseThrow(() -> new StorageException("the version of " + revision + " is missing"));
    return SeparateValues.keyValue(view, key, record);
  }
}
