package io.metastore.app.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.grpc.Metadata;
import io.grpc.Status;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.AuthGrpc;
import io.metastore.app.grpc.stub.KVGrpc;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests of the failures of a login after which etcd's Go client keeps its watches. */
final class LoginRefusalsTest {
  private static final String LOGIN = AuthGrpc.getAuthenticateMethod().getFullMethodName();
  private static final String PUT = KVGrpc.getPutMethod().getFullMethodName();

  static Metadata goHeaders() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER), "3.7");
    return headers;
  }

  private static void assertRepeatable(ErrorCode reason, Status status) {
    assertEquals(Status.Code.UNAVAILABLE, status.getCode());
    assertEquals(reason.text() + ": log in again", status.getDescription());
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "REQUEST_TOO_MANY_REQUESTS",
        "TIMEOUT",
        "LEADER_CHANGED",
        "NO_LEADER",
        "STOPPED",
        "CORRUPT",
        "AUTH_OLD_REVISION"
      })
  void passingTroubleIsRewordedOnlyForLoginsOfTheGoClient(ErrorCode reason) {
    Status status = Statuses.of(reason);
    assertRepeatable(reason, ClientRetries.repeatableIfLogin(LOGIN, status, goHeaders()));
    assertSame(status, ClientRetries.repeatableIfLogin(LOGIN, status, new Metadata()));
    assertSame(status, ClientRetries.repeatableIfLogin(PUT, status, goHeaders()));
  }

  @ParameterizedTest
  @EnumSource(names = {"AUTH_FAILED", "AUTH_NOT_ENABLED", "NOT_SUPPORTED_FOR_LEARNER"})
  void refusalsThatTheClientMustRecogniseKeepTheirText(ErrorCode reason) {
    Status status = Statuses.of(reason);
    assertSame(status, ClientRetries.repeatableIfLogin(LOGIN, status, goHeaders()));
  }
}
