package io.metastore.raft.join;

import com.google.protobuf.ByteString;
import io.metastore.core.message.Enrolment;
import io.metastore.raft.transport.Secret;
import java.util.HexFormat;

/**
 * Signature by which a join request shows the cluster token without telling it. It is valid only
 * for that node's name, peer URLs and id. Stateless.
 */
public final class EnrolmentSignature {
  /** Refusal of a request that is not signed with this member's token. */
  public static final String WRONG = "it has another cluster token than this member";

  /** Refusal by MetaStore 0.9.0, which takes a signature for another token. */
  static final String NOT_UNDERSTOOD = "it has another cluster token";

  private EnrolmentSignature() {}

  static String of(Enrolment node, String token) {
    ByteString signed = node.toBuilder().clearToken().build().toByteString();
    return HexFormat.of().formatHex(Secret.ofToken(token).sign("enrolment", signed).toByteArray());
  }

  /** Returns true if a request has the signature of a token, or the token itself. */
  public static boolean shows(Enrolment node, String token) {
    return Secret.areEqual(ByteString.copyFromUtf8(of(node, token)), node.getTokenBytes())
        || Secret.areEqual(ByteString.copyFromUtf8(token), node.getTokenBytes());
  }
}
