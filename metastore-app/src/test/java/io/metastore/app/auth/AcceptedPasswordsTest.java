package io.metastore.app.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AcceptedPasswordsTest {
  private final List<String> checkedSlowly = new ArrayList<>();
  private final AcceptedPasswords passwords =
      new AcceptedPasswords(
          (password, hash) -> {
            checkedSlowly.add(password);
            return Arrays.equals(hashOf(password), hash);
          });

  private static byte[] hashOf(String password) {
    return ("hash of " + password).getBytes(UTF_8);
  }

  @Test
  void onlyARepeatedRightPasswordSkipsTheSlowCheck() {
    for (int i = 0; i < 2; i++) {
      assertTrue(passwords.matches("right", hashOf("right")));
      assertFalse(passwords.matches("wrong", hashOf("right")));
    }
    assertEquals(List.of("right", "wrong", "wrong"), checkedSlowly);
  }

  @Test
  void aChangedPasswordFailsAtOnce() {
    assertTrue(passwords.matches("old", hashOf("old")));
    assertFalse(passwords.matches("old", hashOf("new")));
    assertTrue(passwords.matches("new", hashOf("new")));
  }
}
