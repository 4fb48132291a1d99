package io.metastore.core;

import com.google.protobuf.ByteString;
import io.metastore.core.message.DeleteRangeRequest;
import io.metastore.core.message.MemberCommand;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.PutRequest;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.version.ClusterVersion;

/** Builder methods for requests in tests, with text for keys and values. */
public final class Texts {
  /** End of a range without an upper bound. */
  public static final String NO_END = "\0";

  private Texts() {}

  /** Returns the bytes of a text. */
  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /** Returns a put. */
  public static Proposal put(String key, String value) {
    return put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)));
  }

  /** Returns a put with options. */
  public static Proposal put(PutRequest.Builder request) {
    return Proposal.newBuilder().setPut(request).build();
  }

  /** Returns a delete of one key. */
  public static Proposal delete(String key) {
    return delete(DeleteRangeRequest.newBuilder().setKey(bytes(key)));
  }

  /** Returns a delete of a range. */
  public static Proposal delete(String key, String end) {
    return delete(DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)));
  }

  /** Returns a delete with options. */
  public static Proposal delete(DeleteRangeRequest.Builder request) {
    return Proposal.newBuilder().setDeleteRange(request).build();
  }

  /** Returns the command that raises the cluster version to the newest one. */
  public static Proposal finalizeUpgrade() {
    return Proposal.newBuilder()
        .setMember(MemberCommand.newBuilder().setVersion(ClusterVersion.NEWEST.record()))
        .build();
  }

  /** Returns a read of one key. */
  public static RangeRequest.Builder range(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  /** Returns a read of a range. */
  public static RangeRequest.Builder range(String key, String end) {
    return range(key).setRangeEnd(bytes(end));
  }

  /** Returns a read of all keys. */
  public static RangeRequest.Builder everything() {
    return range(NO_END, NO_END);
  }
}
