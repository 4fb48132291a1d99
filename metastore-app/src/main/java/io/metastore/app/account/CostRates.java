package io.metastore.app.account;

import io.metastore.core.message.TrafficRow;

/**
 * Costs per second.
 *
 * @param bytes size of the requests and responses
 * @param millis work for the requests, without their waits
 */
record CostRates(double requests, double bytes, double millis) {
  static final CostRates NONE = new CostRates(0, 0, 0);

  static CostRates of(TrafficRow row) {
    return new CostRates(row.getRequests(), row.getBytes(), row.getMillis());
  }

  TrafficRow.Builder setIn(TrafficRow.Builder row) {
    return row.setRequests(requests).setBytes(bytes).setMillis(millis);
  }

  CostRates plus(CostRates other) {
    return new CostRates(requests + other.requests, bytes + other.bytes, millis + other.millis);
  }

  CostRates times(double factor) {
    return new CostRates(requests * factor, bytes * factor, millis * factor);
  }

  /** Returns the share in all work. Requests only order the rows that the sample of work lacks. */
  double weightIn(CostRates total) {
    return share(millis, total.millis) + share(requests, total.requests) / 1000;
  }

  private static double share(double part, double total) {
    return total > 0 ? part / total : 0;
  }
}
