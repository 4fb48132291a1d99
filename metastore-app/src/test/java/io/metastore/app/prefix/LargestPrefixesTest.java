package io.metastore.app.prefix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Test of the depth at which the largest prefixes are found. */
final class LargestPrefixesTest {
  private final Map<String, Long> sizes = new TreeMap<>();

  private void fill(String prefix, String suffix, long bytesEach) {
    for (int i = 0; i < 1000; i++) {
      sizes.put(prefix + i + suffix, bytesEach);
    }
  }

  private List<String> largest() {
    LargestPrefixes found = new LargestPrefixes();
    sizes.forEach((key, bytes) -> found.add(ByteString.copyFromUtf8(key), bytes, 0));
    return found.finish().stream()
        .map(each -> each.prefix().toStringUtf8() + (each.single() ? " " : "* ") + each.total())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/a/b/c/d/e/f/", "app:jobs:", "com.example.", "user", "u", "tenant999/x/"})
  void aPrefixIsFoundWhateverItsKeysLookLike(String prefix) {
    fill("tenant", "/name", 1);
    fill(prefix, "", 1000);
    assertEquals(List.of(prefix + "* 1000000"), largest());
  }

  @Test
  void aPrefixIsListedWithItsLargeParts() {
    fill("/app/cache/", "", 30);
    fill("/app/config/", "", 20);
    sizes.put("/app/c", 50_000L);
    assertEquals(
        List.of("/app/* 100000", "/app/c 50000", "/app/cache/* 30000", "/app/config/* 20000"),
        largest());
  }

  @Test
  void anEmptyStoreHasNoPrefixes() {
    assertEquals(List.of(), largest());
  }
}
