package io.metastore.backup.archive;

import io.metastore.core.message.LineDecision;

/** What the newest decision of a series says about it. */
public enum SeriesRole {
  /** Its writer has continued the main line. Releases before 0.7.0 know no other role. */
  MAIN,
  /** A person has made it the main line. */
  PROMOTED,
  /** A person has begun to make it the main line. No restore chooses a series meanwhile. */
  PROMOTING,
  /** A restored cluster, which takes the main line if the older clusters stay silent. */
  CANDIDATE,
  /** It began beside the main line. */
  SIDE,
  /** A person has promoted another cluster. */
  DEMOTED,
  /** The decision is damaged, or in cold storage. It may have had any role. */
  UNKNOWN;

  /** Returns the role that a stored decision gives. */
  public static SeriesRole of(LineDecision decision) {
    if (decision.getByPerson()) {
      return decision.getSide() ? DEMOTED : decision.getCandidate() ? PROMOTING : PROMOTED;
    }
    return !decision.getSide() ? MAIN : decision.getCandidate() ? CANDIDATE : SIDE;
  }

  /** Returns true if the series belongs to the main line, or may do so. */
  boolean claims() {
    return this != CANDIDATE && this != SIDE && this != DEMOTED;
  }

  /** Returns a decision with this role, and without marks. */
  LineDecision.Builder decision() {
    return LineDecision.newBuilder()
        .setSide(!claims())
        .setCandidate(this == CANDIDATE || this == PROMOTING)
        .setByPerson(this == PROMOTED || this == PROMOTING || this == DEMOTED);
  }
}
