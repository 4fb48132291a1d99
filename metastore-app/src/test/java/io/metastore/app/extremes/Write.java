package io.metastore.app.extremes;

import io.grpc.StatusRuntimeException;
import io.metastore.api.error.ErrorCode;
import io.metastore.app.grpc.stub.KVGrpc;
import io.metastore.core.message.RangeRequest;
import io.metastore.support.model.Answer;
import io.metastore.support.model.Command;
import io.metastore.support.model.KeyInterval;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Write whose fate can be found out if its answer is lost.
 *
 * @param witness interval of one key that only this write creates or deletes
 * @param countAfter number of keys in the interval after the write
 */
record Write(Command command, KeyInterval witness, int countAfter) {
  /** Executed write, with its answer unless that was lost. */
  record Done(Command command, long revision, Optional<Answer> answer) {}

  /**
   * Executes the write once.
   *
   * @param before a revision before the write that is not compacted
   */
  Done execute(Client client, long before) throws Exception {
    Client accepting = client.accepting(Requests.of(command));
    AtomicBoolean sent = new AtomicBoolean();
    return accepting.retry(
        connection -> {
          if (sent.getAndSet(true)) {
            // A later write through the same member settles the earlier attempt.
            long now = accepting.smallPut();
            if (isDoneAt(accepting, now)) {
              return new Done(command, revision(accepting, before, now), Optional.empty());
            }
          }
          try {
            Answer answer = Calls.execute(connection, command);
            return new Done(command, Answers.revision(answer), Optional.of(answer));
          } catch (StatusRuntimeException e) {
            sent.set(Client.code(e) != ErrorCode.REQUEST_TOO_MANY_REQUESTS);
            throw e;
          }
        });
  }

  private long revision(Client client, long notDone, long done) throws Exception {
    if (done - notDone == 1) {
      return done;
    }
    long middle = (notDone + done) / 2;
    return isDoneAt(client, middle)
        ? revision(client, notDone, middle)
        : revision(client, middle, done);
  }

  private boolean isDoneAt(Client client, long revision) throws Exception {
    RangeRequest count =
        Requests.range(Command.Range.at(witness, revision)).toBuilder().setCountOnly(true).build();
    return client.call(KVGrpc.getRangeMethod(), count).getCount() == countAfter;
  }
}
