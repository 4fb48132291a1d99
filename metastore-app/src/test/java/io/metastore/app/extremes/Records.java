package io.metastore.app.extremes;

import io.metastore.support.model.Command;
import io.metastore.support.model.KeyInterval;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Keys of one shape under one prefix, in the short form of {@link Padding}. */
record Records(String prefix, Shape shape, long lease) {
  String key(int number) {
    return Padding.of(name(number), shape.keyBytes());
  }

  private String name(int number) {
    return prefix + (100_000 + number);
  }

  KeyInterval first(int count) {
    return new KeyInterval(name(0), name(count));
  }

  private KeyInterval around(int number) {
    return new KeyInterval(name(number), name(number + 1));
  }

  KeyInterval all() {
    return first(shape.keys());
  }

  Command.Range get(int number) {
    return Command.Range.at(KeyInterval.of(key(number)), 0);
  }

  /** Returns a transaction that gets each of the first keys. */
  Command.Txn gets(int count) {
    return txn(IntStream.range(0, count).mapToObj(this::get).toList());
  }

  Command.Range range(int count) {
    return Command.Range.at(first(count), 0);
  }

  Command.Range sorted(int count, Command.Target target) {
    Command.Range plain = range(count);
    Command.Sort sort = new Command.Sort(Command.Order.DESCEND, target);
    return new Command.Range(plain.keys(), 0, 0, sort, plain.filter(), plain.fetch(), false);
  }

  Command.Put put(int number) {
    String value = Padding.of("v" + number, shape.valueBytes());
    return new Command.Put(key(number), value, lease, false, false, false);
  }

  /** Returns the writes that create all keys, each with a number of puts. */
  List<Write> creation(int putsEach) {
    List<Write> writes = new ArrayList<>();
    for (int from = 0; from < shape.keys(); from += putsEach) {
      int to = Math.min(shape.keys(), from + putsEach);
      List<Command.Put> puts = IntStream.range(from, to).mapToObj(this::put).toList();

      writes.add(new Write(putsEach == 1 ? puts.getFirst() : txn(puts), around(from), 1));
    }
    return writes;
  }

  /** Returns the write of a command that deletes all keys. */
  Write removal(Command command) {
    return new Write(command, first(1), 0);
  }

  /** Returns a delete for each key, which returns the record. */
  List<Write> singleDeletes() {
    return IntStream.range(0, shape.keys())
        .mapToObj(i -> new Write(new Command.Delete(KeyInterval.of(key(i)), true), around(i), 0))
        .toList();
  }

  static Command.Txn txn(List<? extends Command.Operation> operations) {
    return new Command.Txn(List.of(), List.copyOf(operations), List.of());
  }
}
