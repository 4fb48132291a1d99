package io.metastore.app;

/**
 * Sizes of tests with random input. They are small in a developer's build, and larger if the
 * environment variable {@code CI} is set.
 */
public final class Sizes {
  private Sizes() {}

  /**
   * Returns a size.
   *
   * @param property system property that overrides the size
   */
  public static int of(String property, int waitedFor, int judging) {
    return Integer.getInteger(property, System.getenv("CI") == null ? waitedFor : judging);
  }
}
