/** The calls that every program of the matrix makes. */
module example.probe {
  requires io.metastore.api;

  exports example.probe;
}
