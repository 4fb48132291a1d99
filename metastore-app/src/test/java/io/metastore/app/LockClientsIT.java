package io.metastore.app;

import static io.metastore.app.JetcdServer.await;
import static io.metastore.app.JetcdServer.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.election.LeaderResponse;
import io.etcd.jetcd.election.NoLeaderException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of locks and elections with clients in Java, Rust and Python. */
final class LockClientsIT {
  /** Contenders with the package etcd-client-py, which binds the Rust library etcd-client. */
  private static final String RUST =
      """
      import asyncio, sys
      from etcd_client import Client, EtcdLockOption

      inside, done = 0, 0

      async def contend():
          global inside, done
          option = EtcdLockOption(lock_name=b"rust", timeout=300.0, ttl=30)
          async with Client([sys.argv[1]]).with_lock(option) as etcd:
              inside += 1
              await etcd.put(b"rust-held", b"%d" % inside)
              assert inside == 1, "two hold the lock"
              inside -= 1
              done += 1

      async def main():
          await asyncio.gather(*(contend() for _ in range(5)))
          print("held", done, "times")

      asyncio.run(main())
      """;

  /** Contenders with the package aetcd, which renew their leases and watch a key. */
  private static final String PYTHON =
      """
      import asyncio, sys
      import aetcd

      host, port = sys.argv[1].split(":")
      inside, done = 0, 0

      async def contend(number):
          global inside, done
          async with aetcd.Client(host=host, port=int(port)) as etcd:
              lock = etcd.lock(b"python", ttl=30)
              assert await lock.acquire(timeout=300)
              inside += 1
              assert await lock.is_acquired()
              assert (await lock.refresh()).TTL == 30
              await etcd.put(b"python-held", b"%d" % number)
              assert inside == 1, "two hold the lock"
              inside -= 1
              done += 1
              await lock.release()

      async def main():
          async with aetcd.Client(host=host, port=int(port)) as etcd:
              watch = await etcd.watch(b"python-held")
              await asyncio.gather(*(contend(number) for number in range(5)))
              seen = set()
              async for event in watch:
                  seen.add(event.kv.value)
                  if len(seen) == 5:
                      break
              await watch.cancel()
          print("held", done, "times")

      asyncio.run(main())
      """;

  @TempDir private static Path folder;

  @SuppressWarnings("NullAway.Init") // NullAway does not know when JUnit calls start
  private static JetcdServer server;

  @BeforeAll
  static void start() throws Exception {
    server = JetcdServer.start(folder, "memory");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static long grant() throws Exception {
    return await(server.client().getLeaseClient().grant(1000)).getID();
  }

  @Test
  void serviceAndClientsThatLockWithoutItHaveOneQueue() throws Exception {
    Lock locks = server.client().getLockClient();
    JetcdMutex own = new JetcdMutex(server.client(), "lock", grant());
    own.lock();
    CompletableFuture<ByteSequence> waiting =
        locks.lock(bytes("lock"), grant()).thenApply(response -> response.getKey());
    assertFalse(waiting.isDone());
    own.unlock();
    ByteSequence key = await(waiting);
    assertTrue(key.toString(UTF_8).startsWith("lock/"), key::toString);
    CompletableFuture<Void> next = CompletableFuture.runAsync(() -> lock(own));
    assertFalse(next.isDone());
    await(locks.unlock(key));
    await(next);
  }

  private static void lock(JetcdMutex mutex) {
    try {
      mutex.lock();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void observerSeesEachLeader() throws Exception {
    Election elections = server.client().getElectionClient();
    ByteSequence name = bytes("election");
    ExecutionException none =
        assertThrows(ExecutionException.class, () -> await(elections.leader(name)));
    assertTrue(none.getCause() instanceof NoLeaderException, none::toString);
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    elections.observe(
        name,
        new Election.Listener() {
          @Override
          public void onNext(LeaderResponse response) {
            seen.add(response.getKv().getValue().toString(UTF_8));
          }

          @Override
          public void onError(Throwable failure) {
            seen.add(failure.toString());
          }

          @Override
          public void onCompleted() {
            seen.add("end");
          }
        });
    LeaderKey first = await(elections.campaign(name, grant(), bytes("a"))).getLeader();
    assertEquals("a", seen.poll(JetcdServer.DEADLINE_SECONDS, TimeUnit.SECONDS));
    CompletableFuture<CampaignResponse> second = elections.campaign(name, grant(), bytes("c"));
    await(elections.proclaim(first, bytes("b")));
    assertEquals("b", seen.poll(JetcdServer.DEADLINE_SECONDS, TimeUnit.SECONDS));
    await(elections.resign(first));
    await(second);
    assertEquals("c", seen.poll(JetcdServer.DEADLINE_SECONDS, TimeUnit.SECONDS));
    assertEquals("c", await(elections.leader(name)).getKv().getValue().toString(UTF_8));
    assertThrows(ExecutionException.class, () -> await(elections.proclaim(first, bytes("d"))));
  }

  @Test
  void contendersOfTheRustClientHoldTheLockOneAtATime() throws Exception {
    String url = "http://" + server.node().endpoint();
    assertEquals("held 5 times\n", Python.run(folder, "etcd_client", "etcd-client-py", RUST, url));
  }

  @Test
  void contendersOfThePythonClientHoldTheLockOneAtATime() throws Exception {
    String address = server.node().endpoint();
    assertEquals("held 5 times\n", Python.run(folder, "aetcd", "aetcd", PYTHON, address));
  }
}
