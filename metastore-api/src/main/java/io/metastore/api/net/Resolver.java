package io.metastore.api.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Lookup of the addresses of hosts. Thread-safe; a lookup may block. */
@FunctionalInterface
public interface Resolver {
  /** Resolver of the Java runtime. */
  Resolver SYSTEM =
      host -> {
        try {
          return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
          return List.of();
        }
      };

  /** Returns the addresses of a host; none if its name is unknown at the moment. */
  List<InetAddress> addresses(String host);
}
