package io.metastore.api.host;

import java.time.Duration;

/** Store whose recipes can share leases and writes. Thread-safe. */
public interface RecipeHost {
  /** Returns the slot that all views of the store share. */
  RecipeSlot recipeSlot();

  /** Returns the timeout for the calls of this view. */
  Duration timeout();
}
