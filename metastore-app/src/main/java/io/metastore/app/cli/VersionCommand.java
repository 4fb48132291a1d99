package io.metastore.app.cli;

import io.metastore.app.version.Versions;
import java.io.PrintStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** Command {@code metastore version}: prints the versions of MetaStore, etcd's API and Java. */
@Command(name = "version", description = "Print the versions of MetaStore, the etcd API and Java.")
final class VersionCommand implements Runnable {
  private final PrintStream out;

  VersionCommand(PrintStream out) {
    this.out = out;
  }

  @Override
  public void run() {
    for (String line : lines()) {
      out.println(line);
    }
  }

  private static String[] lines() {
    return new String[] {
      "metastore " + Versions.metastore(),
      "etcd API " + Versions.ETCD_SERVER,
      "Java "
          + Runtime.version()
          + ", "
          + System.getProperty("os.name")
          + " "
          + System.getProperty("os.arch"),
    };
  }

  /**
   * Returns the versions in the layout of {@code etcd --version}, whose first line scripts read.
   */
  static String[] linesOfEtcd() {
    return new String[] {
      "etcd Version: " + Versions.ETCD_SERVER,
      "MetaStore Version: " + Versions.metastore(),
      "Java Version: " + Runtime.version(),
      "Java OS/Arch: " + System.getProperty("os.name") + "/" + System.getProperty("os.arch"),
    };
  }

  /** Output of {@code metastore --version}, which is the same. */
  static final class Provider implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return lines();
    }
  }
}
