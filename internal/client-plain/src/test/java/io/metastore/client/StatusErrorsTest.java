package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests of the translation of gRPC statuses. */
final class StatusErrorsTest {
  @Test
  void serverErrorAfterSendingHasAnUnknownOutcome() {
    for (Status status : List.of(Status.INTERNAL, Status.UNKNOWN, Status.DATA_LOSS)) {
      Status failure = status.withDescription("storage failure, see the server's log");
      MetastoreException sent = StatusErrors.of(failure, true);
      assertInstanceOf(UnknownOutcomeException.class, sent);
      assertEquals(ErrorCode.OTHER, sent.code());
      assertEquals("storage failure, see the server's log", sent.getMessage());
      assertInstanceOf(UnavailableException.class, StatusErrors.of(failure, false));
    }
  }

  @Test
  void callOnABreakingConnectionMayBeRetried() {
    Status closed =
        Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());
    for (Status lost : List.of(Status.UNAVAILABLE.withDescription("io exception"), closed)) {
      assertTrue(
          StatusErrors.isConnectionLost(lost) && StatusErrors.canReopen(lost), lost::toString);
      MetastoreException sent = StatusErrors.of(lost, true);
      assertInstanceOf(UnknownOutcomeException.class, sent);
      assertEquals(ErrorCode.TIMEOUT_DUE_TO_CONNECTION_LOST, sent.code());
      assertInstanceOf(UnavailableException.class, StatusErrors.of(lost, false));
    }
    assertFalse(StatusErrors.isConnectionLost(Status.UNKNOWN.withDescription("channel closed")));
  }

  @Test
  void callWithoutAConnectionGivesOnlyTheReason() {
    String grpc =
        "CallOptions deadline exceeded after 2s. [closed=[], open=[[wait_for_ready, Last Pick"
            + " Failure=Status{code=UNAVAILABLE, description=no address for db:1, cause=null}]]]";
    assertEquals(
        "no connection to a server in time: no address for db:1",
        StatusErrors.of(Status.DEADLINE_EXCEEDED.withDescription(grpc), false).getMessage());
  }

  @Test
  void messagesHaveNoInternalsOfGrpc() {
    String grpc = "CallOptions deadline exceeded after 6.9s. Name resolution delay 0.0 seconds.";
    assertEquals(
        "no answer in time", StatusErrors.message(Status.DEADLINE_EXCEEDED.withDescription(grpc)));
    assertEquals(
        "connection lost: Connection reset",
        StatusErrors.message(
            Status.UNAVAILABLE.withCause(new IOException(new IOException("Connection reset")))));
  }

  @Test
  void etcdRefusalsBecomeRefusedExceptions() {
    for (ErrorCode code : List.of(ErrorCode.CORRUPT, ErrorCode.PASSWORD_TOO_LONG)) {
      Status status = Status.fromCodeValue(code.status().value()).withDescription(code.text());
      assertInstanceOf(RefusedException.class, StatusErrors.of(status, true));
    }
    assertInstanceOf(
        RefusedException.class,
        StatusErrors.of(Status.UNIMPLEMENTED.withDescription("unknown method"), true));
  }
}
