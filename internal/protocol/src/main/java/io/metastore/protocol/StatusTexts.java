package io.metastore.protocol;

/** Errors in the response to {@code Status} that etcd does not have. Tools match on the texts. */
public final class StatusTexts {
  /** The member knows a leader, yet its linearizable reads do not finish in time. */
  public static final String LAGGING =
      "metastore: this member cannot reach its leader or is far behind it";

  private StatusTexts() {}
}
