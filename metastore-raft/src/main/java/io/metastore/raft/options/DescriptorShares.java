package io.metastore.raft.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shares of the process's file descriptors ({@code ulimit -n}). Each connection of a client takes
 * one. Each new file of the Raft log takes one too, and a member that cannot create it stops. So
 * clients may use only a part of the descriptors.
 *
 * <pre>
 *   limit 1024 = 160 for the process, its log and its peers
 *              + 216 for the storage engine
 *              + 216 for a second engine while a snapshot of the leader's store is installed
 *              + 432 for connections of clients
 * </pre>
 *
 * @param limit maximum number of file descriptors of the process
 */
public record DescriptorShares(long limit) {
  /** Smallest limit with which a member starts. It leaves 48 connections for clients. */
  static final int LIMIT_MIN = 256;

  /** Maximum number of connections from peers, in a cluster of up to seven members. */
  public static final int PEERS = 36;

  /**
   * Descriptors for everything else. An idle member has about 90, with a few of the engine's share
   * and half of them for the files of the program. It opens as many connections to peers as peers
   * open to it.
   */
  private static final int KEPT = 88 + 2 * PEERS;

  private static final Path LIMITS = Path.of("/proc/self/limits");

  /** The columns are the name, the soft limit, which is in force, and the hard limit. */
  private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+) ");

  /** Returns the shares of this process. Without {@code /proc} it counts as unlimited. */
  public static DescriptorShares ofProcess() {
    try {
      // The JDK's management bean has the limit too, but loading it takes up to 80 ms.
      return of(Files.readString(LIMITS));
    } catch (IOException e) {
      return new DescriptorShares(Long.MAX_VALUE);
    }
  }

  /** Parses the contents of {@code /proc/self/limits}. */
  static DescriptorShares of(String limits) {
    Matcher found = OPEN_FILES.matcher(limits);
    return new DescriptorShares(found.find() ? Long.parseLong(found.group(1)) : Long.MAX_VALUE);
  }

  /** Returns the number of descriptors for one storage engine. */
  public int engine() {
    return share(4);
  }

  /** Returns the number of descriptors for connections of clients. */
  public int clients() {
    return share(2);
  }

  private int share(int parts) {
    return Math.clamp((limit - KEPT) / parts, 0, Integer.MAX_VALUE);
  }
}
