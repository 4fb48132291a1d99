package io.metastore.protocol;

import com.google.protobuf.UnknownFieldSet;
import io.metastore.core.message.LeaseGrantRequest;

/**
 * Mark on the grant of a fixed-term lease: a lease that its client does not mean to renew (ADR 10).
 * The mark is a field that etcd's message lacks, so etcd ignores it. Stateless.
 */
public final class FixedTermGrants {
  private static final int FIELD = 1000;
  private static final UnknownFieldSet MARK =
      UnknownFieldSet.newBuilder()
          .addField(FIELD, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  private FixedTermGrants() {}

  /** Returns a request with the mark. */
  public static LeaseGrantRequest mark(LeaseGrantRequest request) {
    return request.toBuilder().setUnknownFields(MARK).build();
  }

  /** Returns true if a request has the mark. */
  public static boolean isMarked(LeaseGrantRequest request) {
    return request.getUnknownFields().hasField(FIELD);
  }
}
