package io.metastore.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.Metastore;
import io.metastore.api.Range;
import io.metastore.api.error.MetastoreException;
import io.metastore.api.error.RefusedException;
import io.metastore.testkit.Await;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@MetastoreTest(members = 3)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ThreeMembersIT {
  @Test
  void clusterGoesOnWithoutItsLeader(TestStore store, Metastore client) {
    Patient.put(client, "/before", "1");
    Set<Long> ids = new HashSet<>();
    for (TestMember member : store.members()) {
      ids.add(member.store().status().member().id());
    }
    assertEquals(3, ids.size());
    TestMember lost = leader(store);
    lost.stop();
    Patient.put(client, "/after", "2");
    assertEquals("1", Patient.get(client, "/before"));
    lost.start();
    assertEquals("2", Patient.get(lost.store(), "/after"));
  }

  private static TestMember leader(TestStore store) {
    return Await.answer(
        "a member leads",
        () -> {
          long leader = store.client().status().raft().leaderId();
          return store.members().stream()
              .filter(member -> member.store().status().member().id() == leader)
              .findFirst()
              .orElseThrow();
        });
  }

  @Test
  void leaderThatIsCutOffCannotWriteAndTheOthersCan(TestStore store, Metastore client) {
    Patient.put(client, "/divided", "before");
    TestMember alone = leader(store);
    store.partition(alone);
    TestMember other =
        store.members().stream().filter(member -> member != alone).findFirst().orElseThrow();
    Patient.put(other.store(), "/divided", "majority");
    try (Metastore through = impatient(alone)) {
      MetastoreException unanswered =
          assertThrows(MetastoreException.class, () -> through.put("/divided", "minority"));
      assertFalse(unanswered instanceof RefusedException, unanswered::toString);
      assertThrows(MetastoreException.class, () -> through.get("/divided"));
    }
    assertEquals("majority", Patient.get(other.store(), "/divided"));
    store.heal();
    Patient.put(alone.store(), "/healed", "1");
    assertEquals("majority", Patient.get(alone.store(), "/divided"));
  }

  @Test
  void pausedLeaderAnswersAfterItsPause(TestStore store, Metastore client) throws Exception {
    Patient.put(client, "/paused", "before");
    TestMember paused = leader(store);
    Metastore inside = paused.store();
    assertEquals("before", Patient.get(inside, "/paused"));
    store.pause(paused);
    try (Metastore through = impatient(paused);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<String> held = threads.submit(() -> readSerializable(inside, "/paused"));
      assertThrows(MetastoreException.class, () -> readSerializable(through, "/paused"));
      TestMember other =
          store.members().stream().filter(member -> member != paused).findFirst().orElseThrow();
      Patient.put(other.store(), "/paused", "meanwhile");
      store.heal();
      assertFalse(held.isDone(), "a paused member has answered");
      store.resume(paused);
      assertTrue(Set.of("before", "meanwhile").contains(held.get()));
    }
    assertEquals("meanwhile", Patient.get(paused.store(), "/paused"));
    try (Metastore through = Metastore.remote(paused.endpoint()).connect()) {
      assertEquals("meanwhile", Patient.get(through, "/paused"));
    }
  }

  @Test
  void oneMemberIsResumedAlone(TestStore store, Metastore client) {
    Patient.put(client, "/alone", "before");
    TestMember first = store.members().get(0);
    TestMember second = store.members().get(1);
    TestMember third = store.members().get(2);
    store.pause(first);
    store.pause(second);
    store.resume(second);
    // The second and the third member are a majority; the first one does not answer its clients.
    Patient.put(second.store(), "/alone", "two of three");
    assertEquals("two of three", Patient.get(third.store(), "/alone"));
    try (Metastore through = impatient(first)) {
      assertThrows(MetastoreException.class, () -> readSerializable(through, "/alone"));
    }
    store.resume(first);
    assertEquals("two of three", Patient.get(first.store(), "/alone"));
  }

  @Test
  void memberThatStartsDuringItsPauseIsStillPaused(TestStore store, Metastore client) {
    TestMember member = store.members().getFirst();
    store.pause(member);
    member.restart();
    try (Metastore through = impatient(member)) {
      assertThrows(MetastoreException.class, () -> readSerializable(through, "/any"));
    }
    store.resume(member);
    Patient.put(member.store(), "/any", "1");
  }

  private static String readSerializable(Metastore store, String key) {
    return store.range(Range.of(key).serializable()).first().orElseThrow().valueText();
  }

  private static Metastore impatient(TestMember member) {
    return Metastore.remote(member.endpoint()).withRequestTimeout(Duration.ofMillis(500)).connect();
  }
}
