package io.metastore.core.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.metastore.core.StoreUnderTest;
import io.metastore.core.mvcc.ChangeLog;
import io.metastore.core.mvcc.KeyEvent;
import io.metastore.core.mvcc.PublishedView;
import io.metastore.core.mvcc.Revision;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MatchingTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPreviousRecordCountsOnceWhicheverSubscriberWantsIt(boolean first) {
    SubscriberIndex index = new SubscriberIndex();
    index.add(new AllKeys(first));
    index.add(new AllKeys(!first));
    Matching matching = new Matching(index);
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.done(StoreUnderTest.put("a", "x".repeat(1000)));
      store.done(StoreUnderTest.delete("a"));
      try (PublishedView view = store.view();
          ChangeLog log = ChangeLog.open(view, new Revision(3, 0))) {
        KeyEvent delete = Objects.requireNonNull(log.next());
        matching.add(delete);
        matching.add(delete);
        assertEquals(2L * delete.message(true).getSerializedSize(), matching.bytes());
      }
    }
  }

  @Test
  void aResponseFromTheHistoryIsSmallEnoughForASlowLink() {
    SubscriberIndex index = new SubscriberIndex();
    index.add(new AllKeys(false));
    Matching matching = new Matching(index);
    try (StoreUnderTest store = StoreUnderTest.open("memory", directory)) {
      store.done(StoreUnderTest.put("a", "x".repeat(100_000)));
      try (PublishedView view = store.view();
          ChangeLog log = ChangeLog.open(view, new Revision(2, 0))) {
        KeyEvent put = Objects.requireNonNull(log.next());
        int revisions = 0;
        for (; !matching.endsSection(revisions); revisions++) {
          matching.add(put);
        }
        assertEquals(3, revisions);
      }
    }
  }

  private static final class AllKeys extends Subscriber {
    private final boolean previous;

    AllKeys(boolean previous) {
      super(new byte[0], OPEN);
      this.previous = previous;
    }

    @Override
    boolean wants(KeyEvent event) {
      return true;
    }

    @Override
    boolean wantsPrevious() {
      return previous;
    }

    @Override
    Watcher watch() {
      throw new UnsupportedOperationException();
    }
  }
}
