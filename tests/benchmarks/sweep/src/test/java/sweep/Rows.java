package sweep;

import java.util.ArrayList;
import java.util.List;

/** A table of the rows of one interface. */
abstract class Rows {
  final Row.Via via;
  final List<Row> all = new ArrayList<>();

  Rows(Row.Via via) {
    this.via = via;
  }

  /** Adds a step that one client repeats. */
  final void add(String name, Row.Setup setup) {
    add(name, 1, setup);
  }

  final void add(String name, int clients, Row.Setup setup) {
    all.add(new Row(via, name, clients, setup));
  }

  /** Adds a step that uses up what its setup has made. */
  final void once(String name, Row.Setup setup) {
    add(name, 0, setup);
  }

  /** Returns a setup that does some work before another setup. */
  static Row.Setup after(Work work, Row.Setup setup) {
    return subject -> {
      work.run(subject);
      return setup.prepare(subject);
    };
  }

  /** Work whose time is not measured. */
  interface Work {
    void run(Subject subject) throws Exception;
  }
}
