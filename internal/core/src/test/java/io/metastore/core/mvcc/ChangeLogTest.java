package io.metastore.core.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.api.storage.Cursor;
import io.metastore.api.storage.KeyRange;
import io.metastore.api.storage.Keyspace;
import io.metastore.api.storage.ScanDirection;
import io.metastore.api.storage.StorageView;
import io.metastore.core.StoreUnderTest;
import io.metastore.core.message.Event;
import io.metastore.core.message.Proposal;
import io.metastore.core.message.RequestOp;
import io.metastore.core.message.TxnRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the paged history can be read from any revision and up to any revision. */
final class ChangeLogTest {
  /** Long enough that about ten changes fill a page. */
  private static final String LONG = "k".repeat(LogPage.BYTES_MAX / 12);

  @TempDir private Path directory;

  private StoreUnderTest store;
  // Main revision and key of each change.
  private final List<String> changes = new ArrayList<>();
  private long head = 1;

  @BeforeEach
  void write() {
    store = StoreUnderTest.open("memory", directory);
    putTogether("a", 3);
    putTogether(LONG, 25);
    putAtOnce("c" + LONG);
    putTogether("b", 2);
    putAtOnce("d" + LONG);
  }

  /** Puts more than a page of changes in one revision. */
  private void putAtOnce(String prefix) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    head++;
    for (int i = 0; i < 30; i++) {
      txn.addSuccess(
          RequestOp.newBuilder().setRequestPut(StoreUnderTest.put(prefix + i, "v").getPut()));
      changes.add(head + " " + prefix + i);
    }
    store.done(Proposal.newBuilder().setTxn(txn));
  }

  private void putTogether(String prefix, int keys) {
    List<Proposal> puts = new ArrayList<>();
    for (int i = 0; i < keys; i++) {
      puts.add(StoreUnderTest.put(prefix + i, "v").build());
      changes.add(++head + " " + prefix + i);
    }
    store.doneTogether(puts);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static long main(String change) {
    return Long.parseLong(change.substring(0, change.indexOf(' ')));
  }

  private static String describe(KeyEvent event) {
    return event.revision().main() + " " + new String(event.key(), StandardCharsets.UTF_8);
  }

  @Test
  void theHistoryFromAnyRevisionHasEveryChangeOnce() {
    try (PublishedView view = store.view()) {
      for (long from = 1; from <= head + 1; from++) {
        long first = from;
        List<String> expected = changes.stream().filter(c -> main(c) >= first).toList();
        List<KeyEvent> events = read(ChangeLog.open(view, new Revision(from, 0)));
        assertEquals(expected, events.stream().map(ChangeLogTest::describe).toList());
      }
    }
  }

  @Test
  void theHistoryCanBeContinuedAtAnyChange() {
    try (PublishedView view = store.view()) {
      for (KeyEvent event : read(ChangeLog.open(view, new Revision(1, 0)))) {
        try (ChangeLog rest = ChangeLog.open(view, event.revision())) {
          assertEquals(event.revision(), Objects.requireNonNull(rest.next()).revision());
        }
      }
    }
  }

  private static List<KeyEvent> read(ChangeLog log) {
    List<KeyEvent> events = new ArrayList<>();
    try (log) {
      for (KeyEvent event = log.next(); event != null; event = log.next()) {
        events.add(event);
      }
    }
    return events;
  }

  @Test
  void aRecordTakesOneLookupAndSoDoesThePreviousOne() {
    long from = head + 1;
    putTogether("e", 100);
    putTogether("e", 100);
    try (PublishedView view = store.view()) {
      CountingView counting = new CountingView(view.view());
      ReadState state = new PublishedView(view.state(), counting);
      for (KeyEvent event : read(ChangeLog.open(state, new Revision(from, 0)))) {
        long revision = event.revision().main();
        Event message = event.message(true);
        assertEquals(revision, message.getKv().getModRevision());
        assertEquals(
            revision < from + 100 ? 0 : revision - 100, message.getPrevKv().getModRevision());
      }
      // The scan of LOG, 200 records, 100 previous ones, and two changes of the keyspace.
      assertEquals(1 + 200 + 100 + 2, counting.reads);
    }
  }

  /** View that counts its gets and scans, and leaves closing to the owner of the real one. */
  private static final class CountingView implements StorageView {
    private final StorageView real;
    private int reads;

    CountingView(StorageView real) {
      this.real = real;
    }

    @Override
    public Optional<byte[]> get(Keyspace keyspace, byte[] key) {
      reads++;
      return real.get(keyspace, key);
    }

    @Override
    public Cursor scan(Keyspace keyspace, KeyRange range, ScanDirection direction) {
      reads++;
      return real.scan(keyspace, range, direction);
    }

    @Override
    public void close() {}
  }
}
