package io.metastore.raft.apply;

import io.metastore.core.apply.Commit;
import java.io.IOException;
import java.util.List;

/**
 * Committed part of the log, from which the commit stage takes its work. Any thread may call {@link
 * #isDue}. Only the stage calls the other methods.
 */
public interface CommittedLog {
  /** Returns true if the stage should call {@link #next}. Does not wait. */
  boolean isDue();

  /**
   * Returns the next commits, up to the size of a batch. The stage has applied all earlier ones.
   *
   * @return empty if there are none, or if the log had work of its own: a configuration, or a
   *     snapshot that replaces the store
   */
  List<Commit> next() throws IOException;

  /** Called when readers see the commits up to this one. */
  void applied(Commit last);

  /** Called when the stage ends. The remaining commits are applied after the next start. */
  void end();
}
