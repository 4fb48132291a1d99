/** It opens nothing, and does not require the module that Jackson needs for times. */
module trial {
  requires io.metastore.api;
  requires com.fasterxml.jackson.databind;

  uses io.metastore.api.storage.StorageEngineProvider;

  provides io.metastore.api.storage.StorageEngineProvider with
      trial.TrialProvider;
}
