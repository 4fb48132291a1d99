package io.metastore.raft.explorer;

import java.util.List;
import java.util.stream.Stream;

/** What is done at one point of a schedule: a verb and its arguments, as a trace shows them. */
record Decision(List<String> words) {
  /** Leaves a message, a thread or the cluster alone. */
  static final Decision NONE = of("none");

  static Decision of(Object... words) {
    return new Decision(Stream.of(words).map(String::valueOf).toList());
  }

  static Decision parse(String text) {
    return new Decision(List.of(text.split(" ", -1)));
  }

  String verb() {
    return words.getFirst();
  }

  /** Returns an argument; the first one has the number 1. */
  String word(int number) {
    return words.get(number);
  }

  /** Returns the last argument, which is the duration in those decisions that have one. */
  long millis() {
    return Long.parseLong(words.getLast());
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
