package io.metastore.app;

import io.metastore.app.cli.CommandLineInterface;
import io.metastore.core.task.Carriers;
import io.metastore.core.tls.ServerNames;
import io.metastore.tools.terminal.StandardStreams;
import java.security.Security;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Entry point of the program {@code metastore}. */
public final class Main {

  /** Exit code for an internal error, as in {@code sysexits.h}. */
  private static final int INTERNAL_ERROR = 70;

  /**
   * Seconds for which the JDK remembers the address of a host. With its default of 30 s, a member
   * that starts on another host with the same name would be lost for so long.
   */
  private static final String ADDRESS_SECONDS = "3";

  /** Seconds for which the JDK remembers that a host has no address. */
  private static final String NO_ADDRESS_SECONDS = "1";

  /** Kept in a field, because the JDK forgets the level of a logger that nothing refers to. */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private Main() {}

  /** Runs one command and ends the process with its exit code. */
  public static void main(String[] args) {
    prepare();
    System.exit(run(args));
  }

  /** Makes the settings of the whole process. */
  static void prepare() {
    Carriers.claim();
    Security.setProperty("networkaddress.cache.ttl", ADDRESS_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", NO_ADDRESS_SECONDS);
    ServerNames.ignoreRequestedNames();
    // gRPC would warn of each failed attempt to resolve a name. A command reports that itself.
    GRPC.setLevel(Level.SEVERE);
    // Numbers in messages have the same format in every locale. Not the root locale: libraries of
    // plug-ins, such as Derby, need a language.
    Locale.setDefault(Locale.US);
  }

  // After a failed start, threads may still run and keep the process alive. The caller ends it.
  @SuppressWarnings("CatchAndPrintStackTrace")
  static int run(String[] args) {
    try {
      return CommandLineInterface.run(args, System.out, StandardStreams.ofProcess(System.err));
    } catch (RuntimeException | Error e) {
      e.printStackTrace();
      return INTERNAL_ERROR;
    }
  }
}
