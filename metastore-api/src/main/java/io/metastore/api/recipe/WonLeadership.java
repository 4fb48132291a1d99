package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Compare;
import io.metastore.api.Election;
import io.metastore.api.host.Arguments;
import org.jspecify.annotations.Nullable;

/** Leadership of the contender at the front of an election's queue. Thread-safe. */
final class WonLeadership extends Election.Leadership implements FrontHolder {
  private final ContenderQueue.Front front;
  // Null for the winner of a campaign.
  private final @Nullable Candidature candidature;

  WonLeadership(ContenderQueue.Front front) {
    this(front, null);
  }

  WonLeadership(ContenderQueue.Front front, @Nullable Candidature candidature) {
    this.front = front;
    this.candidature = candidature;
    // leader() and observe() show the key and its lease to every client.
    front.keyShown().set(true);
  }

  @Override
  public Compare stillLeading() {
    return front.place().fence(front.store());
  }

  @Override
  public boolean isLeading() {
    return front.tenure().isHeld();
  }

  @Override
  public void proclaim(String value) {
    front.place().update(front.store(), Bytes.of(Arguments.present(value, "value")));
  }

  @Override
  public void close() {
    if (candidature == null) {
      front.close();
    } else {
      candidature.resign();
    }
  }

  @Override
  public ContenderQueue.Front front() {
    return front;
  }
}
