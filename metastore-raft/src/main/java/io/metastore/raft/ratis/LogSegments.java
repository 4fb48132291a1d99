package io.metastore.raft.ratis;

import io.metastore.api.file.DurableFiles;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.PrivateAccess;

/** Files of a running member's log. The calls may wait for the disk. Thread-safe. */
public record LogSegments(RatisServer ratis) {
  /** Makes the next entry begin a new file. Returns the index of the last entry. */
  public long closeLast() {
    return PrivateAccess.closeSegment(ratis.division());
  }

  /** Waits until all purged files are gone for good. Returns the index of the first entry. */
  public long awaitPurge() throws IOException, InterruptedException, ExecutionException {
    RaftServer.Division division = ratis.division();
    long first = division.getRaftLog().getStartIndex();
    PrivateAccess.logWorkers(division.getRaftLog()).drained().get();
    DurableFiles.syncDirectory(division.getRaftStorage().getStorageDir().getCurrentDir().toPath());
    return first;
  }
}
