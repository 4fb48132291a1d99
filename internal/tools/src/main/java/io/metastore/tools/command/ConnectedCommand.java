package io.metastore.tools.command;

import io.metastore.api.Metastore;
import java.io.IOException;

/** Command without subcommands that always needs a cluster. */
abstract class ConnectedCommand extends ClientCommand {
  @Override
  public final Integer call() throws IOException {
    return connected(this::run);
  }

  /** Does the work, and returns the exit code. */
  abstract int run(Metastore store) throws IOException, InterruptedException;
}
