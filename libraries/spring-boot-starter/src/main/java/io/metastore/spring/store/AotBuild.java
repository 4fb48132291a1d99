package io.metastore.spring.store;

import org.springframework.core.SpringProperties;

/** Build that prepares the beans ahead of time. It may lack the values of placeholders. */
public final class AotBuild {
  private AotBuild() {}

  /** Returns true if this JVM is Spring's {@code process-aot}. */
  public static boolean isRunning() {
    return SpringProperties.getFlag("spring.aot.processing");
  }
}
