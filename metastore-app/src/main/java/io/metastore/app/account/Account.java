package io.metastore.app.account;

import com.google.common.net.InetAddresses;
import io.metastore.tools.terminal.SafeText;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Account of one caller. It is kept at least while the caller has an open call. Thread-safe. */
public final class Account {
  /** A connection whose requests all begin within this time counts as short. */
  private static final long SHORT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int NAME_CHARS_MAX = 64;

  private final CallOrigin origin;
  private final long openedNanos;
  private final AtomicInteger openCalls = new AtomicInteger();
  private final AtomicInteger spareCalls = new AtomicInteger();
  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicLong responseBytes = new AtomicLong();
  // Any thread writes the fields below, and the last write counts.
  private volatile String user = "";
  private volatile @Nullable String program;
  private volatile boolean lasting;
  private volatile boolean secondChance;

  Account(CallOrigin origin, long openedNanos) {
    this.origin = origin;
    this.openedNanos = openedNanos;
  }

  /** Returns where the calls come from. */
  public CallOrigin origin() {
    return origin;
  }

  /** Returns the counter of the calls that have started and not ended. */
  public AtomicInteger openCalls() {
    return openCalls;
  }

  /** Returns the counter of the open calls that started while the memory for calls was full. */
  public AtomicInteger spareCalls() {
    return spareCalls;
  }

  /** Returns the counter of the memory that the requests of open calls hold. */
  public AtomicLong requestBytes() {
    return requestBytes;
  }

  /** Returns the counter of the memory of the responses that the caller has not taken. */
  public AtomicLong responseBytes() {
    return responseBytes;
  }

  /** Returns true until {@link #introduce} is called. */
  public boolean isNew() {
    return program == null;
  }

  /** Notes the name in the caller's certificate, and the first word of its user agent. */
  public void introduce(@Nullable String certificateName, @Nullable String userAgent) {
    if (certificateName != null) {
      identify(certificateName);
    }
    program = userAgent == null ? "" : shortened(userAgent.split(" ", 2)[0]);
  }

  /** Notes the user that the caller has proved to be. */
  public void identify(String name) {
    if (!user.equals(name)) {
      user = shortened(name);
    }
  }

  private static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
  }

  void requested(long nowNanos) {
    if (!secondChance && nowNanos - openedNanos > SHORT_NANOS) {
      lasting = true;
      secondChance = true;
    }
  }

  /** Returns true if a lasting connection has sent a request since the last call of this method. */
  boolean takeSecondChance() {
    boolean earned = secondChance;
    secondChance = false;
    return earned;
  }

  boolean isBusy() {
    return openCalls.get() > 0 || requestBytes.get() > 0 || responseBytes.get() > 0;
  }

  String user() {
    return user;
  }

  String program() {
    return Objects.requireNonNullElse(program, "");
  }

  /** Returns the address without a port. A forwarded address may be forged, so both are given. */
  String host() {
    if (origin.equals(CallOrigin.PROGRAM)) {
      return "embedded";
    }
    String peer =
        origin.connection() instanceof InetSocketAddress at && at.getAddress() != null
            ? InetAddresses.toUriString(at.getAddress())
            : "unix";
    return origin.forwardedFor().isEmpty() ? peer : origin.forwardedFor() + " via " + peer;
  }

  /** Returns the address in reports, which all short connections of a host have in common. */
  String reportedAddress() {
    return address(lasting || isBusy());
  }

  private String address(boolean exact) {
    return origin.forwardedFor().isEmpty()
            && origin.connection() instanceof InetSocketAddress at
            && !at.isUnresolved()
        ? host() + ":" + (exact ? Integer.toString(at.getPort()) : "*")
        : host();
  }

  /** Returns the caller without control characters, such as {@code ann@10.0.0.7:51234}. */
  @Override
  public String toString() {
    return SafeText.of((user.isEmpty() ? "" : user + "@") + address(true));
  }
}
