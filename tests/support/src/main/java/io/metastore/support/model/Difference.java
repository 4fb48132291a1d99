package io.metastore.support.model;

import java.util.List;

/**
 * Program for which a subject and the model differ.
 *
 * @param program a seed for each step, up to the one with the difference
 * @param steps the steps that the seeds gave
 * @param cause the difference
 */
record Difference(List<Long> program, List<Step> steps, Throwable cause) {
  Difference {
    program = List.copyOf(program);
    steps = List.copyOf(steps);
  }

  /** Returns the steps, one in each line, and the difference at the last one. */
  String text() {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < steps.size(); i++) {
      text.append("%n  %3d %s".formatted(i, ModelRun.readable(steps.get(i))));
    }
    return text.append("%n%s".formatted(cause.getMessage())).toString();
  }
}
