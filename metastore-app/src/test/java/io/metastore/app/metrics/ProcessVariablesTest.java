package io.metastore.app.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ProcessVariablesTest {
  @Test
  void variablesHaveTheNamesOfGoAndNoCommandLine() {
    String json = ProcessVariables.json();
    assertTrue(
        json.matches(
            "\\{\"file_descriptor_limit\":[1-9]\\d*,\"memstats\":\\{"
                + "\"Alloc\":[1-9]\\d*,\"Sys\":[1-9]\\d*,\"HeapAlloc\":[1-9]\\d*,"
                + "\"HeapSys\":[1-9]\\d*,\"NumGC\":\\d+,\"PauseTotalNs\":\\d+\\}\\}\n"),
        json);
  }
}
