package io.metastore.raft.embedded;

import com.google.protobuf.MessageLite;
import io.metastore.api.error.ErrorCode;
import io.metastore.api.error.RefusedException;
import io.metastore.core.MetadataStore;
import io.metastore.core.consensus.NodeMetrics;
import io.metastore.core.message.WatchCreateRequest;
import io.metastore.core.message.WatchResponse;
import io.metastore.raft.Node;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of one run of an embedded node, and the account of its program's calls. The defaults
 * record nothing. For MetaStore's own use. Thread-safe; only {@link #metrics} blocks.
 */
public interface NodeMonitor {
  /** Monitor of a program that has no {@link FrontEndProvider}. */
  NodeMonitor NONE = new NodeMonitor() {};

  /** Meter of one request. */
  interface RequestMeter {
    /** Meter that records nothing. */
    RequestMeter NONE = new RequestMeter() {};

    /**
     * Notes that the request has waited for the member until now. Returns the store that charges
     * it.
     */
    default MetadataStore admitted(MetadataStore store) {
      return store;
    }

    /** Notes the response, which is null after a failure. To be called once. */
    default void answered(@Nullable MessageLite response) {}
  }

  /** Meter of one watch. */
  interface WatchMeter {
    /** Meter that records nothing. */
    WatchMeter NONE = new WatchMeter() {};

    /** Counts a response. */
    default void sent(WatchResponse response) {}

    /** Notes the end of the watch. Closing twice is harmless. */
    default void close() {}
  }

  /** Returns the receiver for the options of the node. */
  default NodeMetrics receiver() {
    return NodeMetrics.NONE;
  }

  /** Takes the node that has started. To be called once, before the methods below. */
  default void observe(Node node, long quotaBytes) {}

  /** Begins to measure a request to one of etcd's methods, such as {@code Put}. */
  default RequestMeter request(String method, MessageLite request) {
    return RequestMeter.NONE;
  }

  /** Begins to measure a watch. */
  default WatchMeter watch(WatchCreateRequest request) {
    return WatchMeter.NONE;
  }

  /** Returns the metrics in Prometheus' text format. */
  default String metrics() {
    throw new RefusedException(
        ErrorCode.NOT_CAPABLE,
        "metrics need the artifact metastore-embedded in place of metastore-raft");
  }
}
