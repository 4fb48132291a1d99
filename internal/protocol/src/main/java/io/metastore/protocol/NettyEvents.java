package io.metastore.protocol;

/**
 * Switch for Netty's events in the flight recorder. With them, Netty leaves a listener in the JDK,
 * so that the class loader of a program that has ended is never collected. Stateless.
 */
public final class NettyEvents {
  private NettyEvents() {}

  /** Turns them off, before Netty's first use. A relocated jar has a property of its own. */
  public static void turnOff() {
    System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
  }
}
