package io.metastore.app.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConnectionBalanceTest {
  private final ConnectionBalance balance = new ConnectionBalance();

  @Test
  void aCrowdedMemberShedsInLimitedRoundsUntilItIsNearTheMean() {
    int own = 15_000;
    int each = 700;
    for (int round = 0; round < 40; round++) {
      int asked = balance.round(own, List.of(each, each));
      assertTrue(asked <= 500, asked + " in one round");
      assertEquals(ConnectionBalance.PAUSE_MIN, balance.pause());
      // The balancer sends a third of them back.
      own -= asked / 3 * 2;
      each += asked / 3;
    }
    int mean = 16_400 / 3;
    assertTrue(own >= mean && own <= mean * 1.1, own + " are left");
    assertEquals(0, balance.round(own, List.of(each, each)));
  }

  @Test
  void aMemberBeginsLaterThanItStops() {
    assertEquals(0, balance.round(120, List.of(90, 90)));
    assertEquals(13, balance.round(130, List.of(85, 85)));
    assertEquals(12, balance.round(120, List.of(90, 90)));
    assertEquals(0, balance.round(108, List.of(96, 96)));
    assertEquals(0, balance.round(120, List.of(90, 90)));
  }

  @Test
  void fewConnectionsStayAndSoDoThoseOfAMemberWithoutPeers() {
    assertEquals(0, balance.round(14, List.of(0, 0)));
    assertEquals(5, balance.round(15, List.of(0, 0)));
    assertEquals(0, balance.round(15_000, List.of()));
  }

  @Test
  void pausesGrowWhileClientsReturnAndShrinkWhenTheyMove() {
    List<Long> seconds = new ArrayList<>();
    for (int round = 0; round < 7; round++) {
      assertEquals(30, balance.round(300, List.of(0, 0)));
      seconds.add(balance.pause().toSeconds());
    }
    assertEquals(List.of(5L, 20L, 80L, 320L, 1280L, 1800L, 1800L), seconds);
    assertEquals(28, balance.round(280, List.of(10, 10)));
    assertEquals(ConnectionBalance.PAUSE_MIN, balance.pause());
  }

  @Test
  void clientsHaveMovedOnlyIfOthersGainWhatThisMemberLoses() {
    assertEquals(30, balance.round(300, List.of(0, 0)));
    assertEquals(27, balance.round(270, List.of(0, 0)));
    assertEquals(20, balance.pause().toSeconds());
    assertEquals(27, balance.round(270, List.of(20, 20)));
    assertEquals(80, balance.pause().toSeconds());
  }
}
