/** Storage engine on LMDB. */
module example.lmdb {
  requires io.metastore.api;
  requires lmdbjava;

  provides io.metastore.api.storage.StorageEngineProvider with
      example.lmdb.LmdbProvider;
}
