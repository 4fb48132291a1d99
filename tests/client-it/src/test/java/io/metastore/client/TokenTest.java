package io.metastore.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.metastore.api.AccessControl;
import io.metastore.api.Keys;
import io.metastore.api.Metastore;
import io.metastore.api.Watch;
import io.metastore.api.WatchOutcome;
import io.metastore.api.error.ErrorCode;
import io.metastore.core.message.AuthenticateRequest;
import io.metastore.core.message.MemberListRequest;
import io.metastore.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests of when a client logs in, and of who waits for that. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TokenTest {
  private FakeMember member;

  @BeforeEach
  void start() throws IOException {
    member = new FakeMember(0);
    member.token = "first";
  }

  @AfterEach
  void stop() {
    member.close();
  }

  private static Metastore connect(String... urls) {
    return Metastore.remote(urls)
        .asUser("root", "pw")
        .withRequestTimeout(Duration.ofMinutes(1))
        .connect();
  }

  private long logins() {
    return member.count(AuthenticateRequest.class);
  }

  @Test
  void watchesLogInOnlyWhenTheTokenIsRefused() {
    try (Metastore store = connect(member.url())) {
      store.get("k");
      long first = logins();
      store.watch(Keys.all()).close();
      store.get("k");
      assertEquals(first, logins());
      member.token = "second";
      try (Watch watch = store.watch(Keys.all())) {
        assertEquals(Optional.empty(), watch.outcome());
        assertEquals(10, watch.revision());
      }
    }
  }

  @Test
  @Tag("long")
  void probesAreNotRefused() {
    try (Metastore store = connect(member.url(), member.url())) {
      store.get("k");
      Await.until("a probe has the token", () -> member.count(MemberListRequest.class) > 0);
      assertEquals(List.of(), List.copyOf(member.denied));
    }
  }

  @Test
  @Tag("long")
  void renewalsAndReadsDoNotWaitForTheLoginOfAnotherCall() {
    try (Metastore store = connect(member.url())) {
      store.get("k");
      long first = logins();
      member.loginsFrozen = true;
      member.refusingMethod = "Put";
      var put = store.async().put("k", "v");
      Await.until("the put logs in", () -> logins() > first);
      assertTrue(store.renewLease(1).isPresent());
      assertEquals(Optional.empty(), store.get("k"));
      assertFalse(put.isDone());
    }
  }

  private static String signed(String claims) {
    byte[] text = claims.getBytes(StandardCharsets.UTF_8);
    return "head." + Base64.getUrlEncoder().withoutPadding().encodeToString(text) + ".signature";
  }

  @Test
  @Tag("long")
  void signedTokenIsReplacedBeforeItEnds() {
    // Repeated, because a pause of this machine can outlast the token.
    Await.until(
        "a login that no refusal has caused",
        () -> {
          member.token = signed("{\"exp\":" + (Instant.now().getEpochSecond() + 4) + "}");
          try (Metastore store = connect(member.url());
              Watch watch = store.watch(Keys.all())) {
            long first = logins();
            for (int i = 0; i < 300 && logins() == first; i++) {
              assertEquals(Optional.empty(), watch.poll(Duration.ofMillis(10)));
            }
            return logins() > first;
          }
        });
    assertEquals(List.of(), List.copyOf(member.denied));
  }

  @Test
  void onlyASignedTokenWithTimeLeftHasAHalfLife() {
    Instant now = Instant.ofEpochSecond(1000);
    assertEquals(
        Optional.of(Duration.ofSeconds(150)),
        TokenLife.half(signed("{\"username\":\",\\\"exp\\\":1\",\"exp\":1300}"), now));
    for (String token :
        List.of("", "letters.17", "a.b.c", signed("{}"), signed("{\"exp\":1001}"))) {
      assertEquals(Optional.empty(), TokenLife.half(token, now), token);
    }
  }

  @Test
  void watchOutlivesTheStartOfAuthenticationButNotTheLossOfItsPermission() {
    try (Metastore server = Patient.openServer();
        Metastore store = connect(server.endpoints().getFirst().toString());
        Metastore guest =
            Patient.to(server.endpoints().getFirst().toString()).asUser("guest", "pw").connect();
        Watch watch = store.watch(Keys.all());
        Watch forbidden = guest.watch(Keys.all())) {
      AccessControl access = server.admin().access();
      access.addUser("guest", "pw");
      access.addUser("root", "pw");
      access.grantRole("root", "root");
      access.enable();
      long revision = server.put("k", "v").revision();
      assertTrue(watch.hasNext(), () -> watch.outcome().toString());
      assertEquals(revision, watch.next().revision());
      assertFalse(forbidden.hasNext());
      WatchOutcome.Failed failed =
          assertInstanceOf(WatchOutcome.Failed.class, forbidden.outcome().orElseThrow());
      assertEquals(ErrorCode.PERMISSION_DENIED, failed.cause().code());

      // The client has a token now, which the server ignores while authentication is off.
      access.disable();
      try (Watch later = store.watch(Keys.all())) {
        access.enable();
        long next = server.put("k", "w").revision();
        assertTrue(later.hasNext(), () -> later.outcome().toString());
        assertEquals(next, later.next().revision());
      }
    }
  }
}
