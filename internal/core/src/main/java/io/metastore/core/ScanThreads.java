package io.metastore.core;

import io.metastore.core.fair.FairPool;
import io.metastore.core.message.RangeRequest;
import io.metastore.core.mvcc.DiskReaders;
import io.metastore.core.mvcc.range.RangeCollector;
import io.metastore.core.mvcc.range.RangeReader;
import io.metastore.core.reply.ReplyCollector;
import java.util.List;
import java.util.concurrent.Executor;

/** The threads that read for callers; see {@link DiskReaders}. Thread-safe. */
record ScanThreads(
    FairPool scans, FairPool diskScans, FairPool shortScans, FairPool gets, FairPool hashes) {
  ScanThreads(Executor scans, DiskReaders disk) {
    this(
        new FairPool(scans),
        new FairPool(disk.scans()),
        new FairPool(disk.shortScans()),
        new FairPool(disk.gets()),
        new FairPool(disk.hashes()));
  }

  /**
   * Returns true if a reply needs about one record's memory beyond what its collector has reserved.
   * Sorts and whole replies need a share of the memory budget, which only the scan threads have.
   */
  static boolean isSmall(List<RangeRequest> requests, RangeCollector ranges) {
    boolean reserves = ranges instanceof ReplyCollector;
    for (RangeRequest request : requests) {
      boolean oneRecord = RangeReader.isSingleKey(request) || request.getLimit() == 1;
      if (!oneRecord && !(reserves && request.getSortTarget() == RangeRequest.SortTarget.KEY)) {
        return false;
      }
    }
    return reserves || requests.size() <= 1;
  }
}
