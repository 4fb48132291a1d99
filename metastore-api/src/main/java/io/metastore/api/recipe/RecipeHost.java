package io.metastore.api.recipe;

import io.metastore.api.Bytes;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.host.RecipeSlot;
import java.time.Duration;

/** What the recipes need of a store beyond its public interface. Thread-safe. */
public interface RecipeHost extends Metastore {
  /** Returns the slot that all views of the store share. */
  RecipeSlot recipeSlot();

  /** Returns the timeout for the calls of this view. */
  Duration timeout();

  @Override
  RecipeHost withTimeout(Duration timeout);

  /** Returns the store behind all namespaces. */
  default Metastore wholeStore() {
    return this;
  }

  /** Returns a key of this view with the prefixes of all its namespaces. */
  default Bytes wholeKey(Bytes key) {
    return key;
  }

  /** Returns keys of this view with the prefixes of all its namespaces. */
  default Keys wholeKeys(Keys keys) {
    return keys;
  }
}
