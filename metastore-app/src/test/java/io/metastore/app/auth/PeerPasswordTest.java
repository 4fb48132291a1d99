package io.metastore.app.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PeerPasswordTest {
  private static byte[] salt(String cost) {
    return ("$2a$" + cost + "$" + ".".repeat(22)).getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void aPeerChoosesNoOtherCostThanTheOwnOrTheDefault() throws Exception {
    PeerPassword password = new PeerPassword(Optional.empty(), 12);
    password.requireUsualCost(salt("10"));
    password.requireUsualCost(salt("12"));
    for (String cost : new String[] {"04", "09", "13", "31"}) {
      var refusal =
          assertThrows(ProtocolException.class, () -> password.requireUsualCost(salt(cost)));
      String advice = "--bcrypt-cost=" + Integer.parseInt(cost);
      assertTrue(refusal.toString().contains(advice), refusal::toString);
      new PeerPassword(Optional.empty(), Integer.parseInt(cost)).requireUsualCost(salt(cost));
    }
    assertEquals(Optional.empty(), password.hash("secret", salt("99")));
  }
}
