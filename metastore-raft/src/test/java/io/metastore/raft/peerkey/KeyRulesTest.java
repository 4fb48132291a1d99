package io.metastore.raft.peerkey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.metastore.core.message.KeyHolder;
import io.metastore.core.message.PeerKeyRecord;
import io.metastore.raft.transport.PeerKey;
import io.metastore.raft.transport.Secret;
import io.metastore.testkit.storage.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Searches random histories for a violation of the invariants of {@link KeyRules}. */
final class KeyRulesTest {
  @Test
  void oneKeyIsRequiredAndEveryQuorumHasIt() {
    Random random = Seed.random("KeyRulesTest");
    for (int history = 0; history < 1500; history++) {
      Cluster cluster = new Cluster(random, 1 + random.nextInt(5));
      for (int event = random.nextInt(120); event > 0; event--) {
        cluster.randomEvent();
      }
      cluster.settle();
    }
  }

  @Test
  void aMemberThatHasLostItsKeyTakesNoOtherForTheRequiredOne() {
    Secret lost = new Secret(Secret.random());
    PeerKey key = new PeerKey(1);
    key.require(lost.fingerprint());
    key.adopt(new PeerKey.Held(new Secret(Secret.random()), true));
    assertEquals(ByteString.EMPTY, key.fingerprint());
    key.adopt(new PeerKey.Held(lost, true));
    assertTrue(key.isRequired());
  }

  @Test
  void theOnlyVoterReplacesNoKeyThatAReplicaHas() {
    ByteString lost = new Secret(Secret.random()).fingerprint();
    PeerKeyRecord key = PeerKeyRecord.newBuilder().setFingerprint(lost).setRequired(true).build();
    KeyHolder holder = KeyHolder.newBuilder().setFingerprint(lost).build();
    var table = new KeyTable(true, true, key, List.of(), Map.of(1L, holder, 2L, holder));
    var rules = new KeyRules(table, ByteString.EMPTY, false, Set.of(1L), Set.of(1L), true);
    assertEquals(KeyRules.Step.WAIT, rules.next());
  }

  /** Members that stop and return, and a log that commits proposals late or never. */
  private static final class Cluster {
    private final Random random;
    private final Set<Long> voters;
    private final Set<Long> running;
    private final Map<Long, PeerKey> keys = new HashMap<>();
    private final Map<Long, KeyHolder> rows = new HashMap<>();
    private final List<Runnable> proposed = new ArrayList<>();
    private PeerKeyRecord stored = PeerKeyRecord.getDefaultInstance();

    Cluster(Random random, int size) {
      this.random = random;
      voters = LongStream.rangeClosed(1, size).boxed().collect(Collectors.toSet());
      running = new HashSet<>(voters);
      voters.forEach(id -> keys.put(id, new PeerKey(1)));
      voters.forEach(id -> rows.put(id, KeyHolder.getDefaultInstance()));
    }

    void randomEvent() {
      long member = 1L + random.nextInt(voters.size());
      int event = random.nextInt(10);
      if (event == 0 && !running.remove(member)) {
        running.add(member);
      } else if (event == 1 && !proposed.isEmpty()) {
        proposed.remove(random.nextInt(proposed.size()));
      } else if (event <= 4 && !proposed.isEmpty()) {
        proposed.remove(random.nextInt(proposed.size())).run();
      } else if (event == 5 && running.contains(member)) {
        lead(member, random.nextBoolean());
      } else if (running.contains(member)) {
        follow(member);
      }
      check();
    }

    /** Lets a bare majority run, whichever it is, and expects that it ends up closed. */
    void settle() {
      running.clear();
      while (2 * running.size() <= voters.size()) {
        running.add(1L + random.nextInt(voters.size()));
      }
      long leader = running.iterator().next();
      for (int round = 0; round < 6; round++) {
        running.forEach(this::follow);
        lead(leader, true);
        while (!proposed.isEmpty()) {
          proposed.removeFirst().run();
          check();
        }
      }
      running.forEach(id -> assertTrue(key(id).isRequired(), "member " + id + " is shut out"));
    }

    private PeerKey key(long member) {
      return Objects.requireNonNull(keys.get(member));
    }

    private void follow(long member) {
      PeerKey key = key(member);
      running.stream()
          .filter(other -> key(other).fingerprint().equals(stored.getFingerprint()))
          .flatMap(other -> key(other).held().stream())
          .findFirst()
          .ifPresent(key::adopt);
      if (stored.getRequired()) {
        key.require(stored.getFingerprint());
      }
      KeyHolder row = KeyHolder.newBuilder().setFingerprint(key.fingerprint()).build();
      proposed.add(() -> rows.put(member, row));
    }

    private void lead(long member, boolean waited) {
      PeerKey key = key(member);
      PeerKeyRecord seen = stored;
      var table = new KeyTable(true, true, seen, List.of(), Map.copyOf(rows));
      switch (new KeyRules(table, key.fingerprint(), false, voters, running, waited).next()) {
        case REST, WAIT -> {}
        case MAKE -> {
          key.adopt(
              new PeerKey.Held(new Secret(ByteString.copyFromUtf8("" + random.nextLong())), false));
          propose(seen, seen.toBuilder().setFingerprint(key.fingerprint()).build());
        }
        case REQUIRE -> propose(seen, seen.toBuilder().setRequired(true).build());
      }
    }

    private void propose(PeerKeyRecord expected, PeerKeyRecord next) {
      proposed.add(
          () -> {
            if (stored.equals(expected)) {
              assertTrue(!stored.getRequired() || voters.size() == 1, "a required key is replaced");
              stored = next;
            }
          });
    }

    private void check() {
      if (stored.getRequired() && voters.size() > 1) {
        long holders =
            keys.values().stream()
                .filter(k -> k.fingerprint().equals(stored.getFingerprint()))
                .count();
        assertTrue(2 * holders > voters.size(), holders + " of " + voters.size() + " have the key");
        keys.values().stream()
            .filter(PeerKey::isRequired)
            .forEach(key -> assertEquals(stored.getFingerprint(), key.fingerprint()));
      }
    }
  }
}
