package io.metastore.protocol;

import io.metastore.api.error.MetastoreException;
import io.metastore.core.task.Failures;

/** Causes and remedies for a refused change of a role's operations. Stateless. */
public final class RoleOperations {
  private RoleOperations() {}

  /** Returns a refusal with its cause. The text on the wire has only the code. */
  public static MetastoreException explained(MetastoreException refusal) {
    String cause =
        switch (refusal.code()) {
          case NOT_CAPABLE ->
              "operations of roles need MetaStore with cluster version 8; upgrade all members,"
                  + " and run `metastore upgrade finalize`";
          case INVALID_AUTH_MGMT -> "the role root always permits everything; use another role";
          default -> "";
        };
    return cause.isEmpty()
        ? refusal
        : Failures.withCause(
            MetastoreException.of(refusal.code(), refusal.code().text() + ": " + cause), refusal);
  }
}
