package io.metastore.spring.deployment;

/** Line of a {@link DeployedProgram}. On Linux, all processes have the same clock for its times. */
record ProgramEvent(String kind, long beganNanos, long endedNanos, String detail) {
  static final String MARK = "EVENT ";

  static void print(String kind, long beganNanos, String detail) {
    System.out.println(MARK + kind + " " + beganNanos + " " + System.nanoTime() + " " + detail);
  }

  static ProgramEvent parse(String line) {
    String[] parts = line.split(" ", 5);
    return new ProgramEvent(parts[1], Long.parseLong(parts[2]), Long.parseLong(parts[3]), parts[4]);
  }
}
