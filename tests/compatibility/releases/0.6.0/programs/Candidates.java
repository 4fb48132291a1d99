import io.metastore.api.Election;
import io.metastore.api.ElectionCandidate;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.OpenOptions;
import io.metastore.api.Put;
import io.metastore.api.Range;
import io.metastore.api.Txn;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Two candidates take turns. */
public final class Candidates {
  private static final BlockingQueue<String> CALLS = new LinkedBlockingQueue<>();

  public static void main(String[] arguments) throws InterruptedException {
    Metastore store =
        Metastore.open(OpenOptions.inMemory().withRequestTimeout(Duration.ofMinutes(1)));
    Election election = store.election("/leader").withTtl(Duration.ofHours(1));
    ElectionCandidate a = join(election, "a");
    print(1);
    ElectionCandidate b = join(election, "b");
    awaitTwoCandidates(store);
    System.out.println("- leading " + a.isLeading() + " " + b.isLeading());

    Election.Leadership first = a.leadership().orElseThrow();
    System.out.println("- writes " + write(store, first));
    first.close();
    System.out.println("- writes " + write(store, first));
    // The calls of two candidates had no order after a resignation.
    String one = CALLS.take();
    String other = CALLS.take();
    System.out.println("- " + (one.compareTo(other) < 0 ? one + ", " + other : other + ", " + one));
    System.out.println("- leader " + election.leader().orElseThrow().valueText());
    System.out.println("- higher " + (b.leadership().orElseThrow().fencingToken() > first.fencingToken()));

    awaitTwoCandidates(store);
    b.close();
    print(2);
    store.close();
    print(1);
    a.close();
    System.out.println("- leading " + a.isLeading() + " " + b.isLeading());
  }

  private static ElectionCandidate join(Election election, String name) {
    return election.join(
        name, term -> CALLS.add(name + " is elected"), () -> CALLS.add(name + " is deposed"));
  }

  private static void awaitTwoCandidates(Metastore store) throws InterruptedException {
    while (store.range(Range.of(Keys.prefix("/leader/"))).count() < 2) {
      Thread.sleep(10);
    }
  }

  private static boolean write(Metastore store, Election.Leadership term) {
    return store.txn(Txn.when(term.stillLeading()).then(Put.of("/work", ""))).succeeded();
  }

  private static void print(int calls) throws InterruptedException {
    for (int i = 0; i < calls; i++) {
      System.out.println("- " + CALLS.take());
    }
  }
}
