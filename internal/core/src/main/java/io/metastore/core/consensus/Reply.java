package io.metastore.core.consensus;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;

/**
 * Outcome of a proposal. A refusal is a value, not an exception: it is part of the state machine's
 * answer and the same on every member.
 */
public sealed interface Reply {
  /**
   * Success: the proposal was applied.
   *
   * @param response etcd's response message. Its header lacks the fields that only the answering
   *     member knows
   */
  record Done(Message.Builder response) implements Reply {}

  /**
   * Refusal of a proposal, which changed nothing. {@link ErrorCode#REPLY_TOO_LARGE} is the
   * exception: the proposal was executed, and its response, for which no caller had left a
   * collector, is missing.
   *
   * @param message the text of the code, which may go on with details
   */
  record Refused(ErrorCode code, String message) implements Reply {
    /** Creates a refusal without details. */
    public Refused(ErrorCode code) {
      this(code, code.text());
    }
  }
}
