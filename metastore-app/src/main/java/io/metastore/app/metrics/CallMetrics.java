package io.metastore.app.metrics;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Counters of gRPC calls. Thread-safe; counting is one addition. */
public final class CallMetrics {
  private static final int CODES = Status.Code.values().length;

  /** Maximum number of client versions with a series of their own, because clients may send any. */
  private static final int VERSIONS_MAX = 100;

  private static final int VERSION_CHARS_MAX = 32;

  private static final String UNARY = "unary";
  private static final String NO_VERSION = "unknown";
  private static final String OTHER_VERSION = "other";

  private final Instruments metrics;
  private final List<Method> methods = new CopyOnWriteArrayList<>();
  private final Map<String, LongAdder> unaryRequests = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> streamRequests = new ConcurrentHashMap<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  /** Registers the counters. */
  public CallMetrics(PrometheusRegistry registry) {
    metrics = new Instruments(registry);
    byMethod("started", "RPCs started", method -> method.started);
    metrics.polledCounters(
        "grpc_server_handled_total",
        "Total number of RPCs completed on the server, regardless of success or failure.",
        out -> methods.forEach(m -> m.handled(out)),
        "grpc_type",
        "grpc_service",
        "grpc_method",
        "grpc_code");
    byMethod("msg_received", "stream messages received", method -> method.received);
    byMethod("msg_sent", "stream messages sent", method -> method.sent);
    metrics.polledCounters(
        "etcd_server_client_requests_total",
        "The total number of client requests per client version.",
        out -> {
          unaryRequests.forEach(
              (version, count) -> out.call(count.doubleValue(), "unary", version));
          streamRequests.forEach(
              (version, count) -> out.call(count.doubleValue(), "stream", version));
        },
        "type",
        "client_api_version");
    metrics.polledCounter(
        "etcd_network_client_grpc_received_bytes_total",
        "The total number of bytes received from grpc clients.",
        receivedBytes::doubleValue);
    metrics.polledCounter(
        "etcd_network_client_grpc_sent_bytes_total",
        "The total number of bytes sent to grpc clients.",
        sentBytes::doubleValue);
  }

  private void byMethod(String name, String what, Function<Method, LongAdder> count) {
    metrics.polledCounters(
        "grpc_server_" + name + "_total",
        "Total number of " + what + " on the server.",
        out ->
            methods.forEach(m -> out.call(count.apply(m).doubleValue(), m.type, m.service, m.name)),
        "grpc_type",
        "grpc_service",
        "grpc_method");
  }

  /** Creates the counters of a method. To be called once for each method. */
  public Method method(MethodDescriptor<?, ?> descriptor) {
    Method method =
        new Method(
            type(descriptor.getType()),
            String.valueOf(descriptor.getServiceName()),
            String.valueOf(descriptor.getBareMethodName()));
    methods.add(method);
    return method;
  }

  /** Returns the type of a method in the spelling of Go's metrics. */
  static String type(MethodDescriptor.MethodType type) {
    return switch (type) {
      case UNARY -> UNARY;
      case CLIENT_STREAMING -> "client_stream";
      case SERVER_STREAMING -> "server_stream";
      case BIDI_STREAMING -> "bidi_stream";
      case UNKNOWN -> throw new IllegalArgumentException("method without a type");
    };
  }

  /** Counters of one method. */
  public final class Method {
    private final String type;
    private final String service;
    private final String name;
    private final LongAdder started = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder[] handled = new LongAdder[CODES];

    private final Map<String, LongAdder> requests;

    private Method(String type, String service, String name) {
      this.type = type;
      this.service = service;
      this.name = name;
      this.requests = type.equals(UNARY) ? unaryRequests : streamRequests;
      for (int i = 0; i < CODES; i++) {
        handled[i] = new LongAdder();
      }
    }

    /**
     * Counts a call that starts.
     *
     * @param apiVersion API version that the client was built for; null if it sends none
     */
    public void started(@Nullable String apiVersion) {
      started.increment();
      String version = apiVersion == null ? NO_VERSION : apiVersion;
      LongAdder count = requests.get(version);
      if (count == null) {
        String series =
            requests.size() < VERSIONS_MAX && version.length() <= VERSION_CHARS_MAX
                ? version
                : OTHER_VERSION;
        count = requests.computeIfAbsent(series, first -> new LongAdder());
      }
      count.increment();
    }

    /** Counts a received message. */
    public void received(int bytes) {
      received.increment();
      receivedBytes.add(bytes);
    }

    /** Counts a sent message. */
    public void sent(int bytes) {
      sent.increment();
      sentBytes.add(bytes);
    }

    /** Counts a call that has ended. */
    public void handled(Status.Code code) {
      handled[code.value()].increment();
    }

    private void handled(CounterWithCallback.Callback out) {
      for (Status.Code code : Status.Code.values()) {
        double count = handled[code.value()].doubleValue();
        // The series of OK exists from the start, so that rates over it begin at zero.
        if (count > 0 || code == Status.Code.OK) {
          out.call(count, type, service, name, GoCodes.name(code));
        }
      }
    }
  }
}
