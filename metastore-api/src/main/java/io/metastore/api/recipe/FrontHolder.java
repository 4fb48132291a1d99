package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.HeldPlace;
import io.metastore.api.host.Arguments;
import java.time.Duration;

/** Holder of a place at the front of a {@link ContenderQueue}. Thread-safe. */
interface FrontHolder extends HeldPlace {
  ContenderQueue.Front front();

  @Override
  default Bytes key() {
    front().keyShown().set(true);
    return front().place().key();
  }

  @Override
  default long revision() {
    return front().place().revision();
  }

  @Override
  default long fencingToken() {
    return revision();
  }

  @Override
  default void onLost(Runnable listener) {
    front().tenure().onLost(Arguments.present(listener, "listener"));
  }

  @Override
  default boolean awaitLost(Duration timeout) throws InterruptedException {
    return front().tenure().awaitLost(Arguments.timeoutNanos(timeout));
  }

  @Override
  default void close() {
    front().close();
  }
}
