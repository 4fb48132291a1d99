package io.metastore.app.config.value;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Search for the known word that is most similar to a mistyped one. */
public final class Nearest {
  private Nearest() {}

  /** Returns the most similar word; empty if none is similar. */
  public static Optional<String> to(String word, Collection<String> words) {
    // Up to a third of the letters may be wrong. Two swapped letters count as two.
    int limit = word.length() < 4 ? 1 : Math.max(2, word.length() / 3);
    return words.stream()
        .filter(candidate -> distance(word, candidate) <= limit)
        .min(Comparator.comparingInt(candidate -> distance(word, candidate)));
  }

  /** Returns the Levenshtein distance. It needs only one row of the matrix at a time. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(change, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
