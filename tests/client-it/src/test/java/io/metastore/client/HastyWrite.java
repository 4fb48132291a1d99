package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.metastore.api.Metastore;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.UnavailableException;
import io.metastore.api.error.UnknownOutcomeException;
import io.metastore.testkit.Await;

/** Write with a short timeout that no server accepts. */
final class HastyWrite {
  private HastyWrite() {}

  /**
   * Asserts that a put fails as unavailable, and returns that failure. On a busy machine, the
   * timeout may end before the refusal arrives. Only such a put is repeated.
   */
  static UnavailableException assertUnavailable(Metastore store) {
    return Await.answer(
        "a put that is known to have failed",
        () -> {
          MetastoreException failure =
              assertThrows(MetastoreException.class, () -> store.put("k", "v"));
          if (failure instanceof UnknownOutcomeException && failure.code() == ErrorCode.TIMEOUT) {
            throw failure;
          }
          return assertInstanceOf(UnavailableException.class, failure, failure::toString);
        });
  }
}
