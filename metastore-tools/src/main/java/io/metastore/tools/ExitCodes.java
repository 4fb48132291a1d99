package io.metastore.tools;

/** Exit codes of all commands, besides 0 for success. */
public final class ExitCodes {
  /** Exit code of a server that failed while it ran, and of any other command that failed. */
  public static final int FAILED = 1;

  /** Exit code for an invalid argument or setting. A server has not started. */
  public static final int USAGE = 2;

  /** Exit code for damaged data: of a server that cannot start, or a backup. The JVM uses 3. */
  public static final int DATA = 4;

  /** Exit code if a disk is full or fails. */
  public static final int DISK = 5;

  private ExitCodes() {}
}
