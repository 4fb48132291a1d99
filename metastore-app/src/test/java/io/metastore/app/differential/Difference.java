package io.metastore.app.differential;

import com.google.protobuf.Message;
import io.metastore.api.error.ErrorCode;
import java.util.List;
import java.util.Set;

/**
 * Difference between two servers.
 *
 * @param program program that was run
 * @param requests all requests up to the difference
 * @param apart answers that differ
 */
record Difference(Program program, List<Message> requests, Apart apart) {
  /** Returns the number of the step after which the difference was found, from 0. */
  int step() {
    return requests.size() - 1;
  }

  /**
   * Returns true if a server has ended instead of answering, so that no program can run any more.
   */
  boolean ended() {
    return gone(apart.etcd()) || gone(apart.ours());
  }

  /** Returns true if a server was too slow, as on a busy machine, and has told its client so. */
  boolean timedOut() {
    return timedOut(apart.etcd()) || timedOut(apart.ours());
  }

  private static boolean timedOut(Answer answer) {
    return answer instanceof Answer.Refusal refusal
        && refusal.text().equals(ErrorCode.TIMEOUT.text());
  }

  private static boolean gone(Answer answer) {
    return answer instanceof Answer.Refusal refusal
        && Set.of("UNAVAILABLE", "DEADLINE_EXCEEDED").contains(refusal.code());
  }

  @Override
  public String toString() {
    // The answers come first, because the logs of builds cut long messages.
    StringBuilder text = new StringBuilder("step " + step() + ", " + apart + "\nprogram:\n");
    for (int i = 0; i < requests.size(); i++) {
      text.append(i).append(": ").append(Answer.print(requests.get(i))).append('\n');
    }
    return text.toString();
  }
}
