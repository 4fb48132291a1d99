package io.metastore.app.extremes;

import java.nio.file.Path;

/** The rounds of {@link ExtremesIT} as a program, for {@code tests/planted-bugs/run}. */
public final class Extremes {
  private Extremes() {}

  /**
   * Runs the rounds. Prints the first finding, and then exits with 1.
   *
   * @param arguments an empty folder for the members
   */
  public static void main(String[] arguments) throws Exception {
    try {
      new ExtremesIT().runRounds(Path.of(arguments[0]));
    } catch (AssertionError finding) {
      System.out.println("violated: " + finding.getMessage());
      System.exit(1);
    }
    System.exit(0);
  }
}
