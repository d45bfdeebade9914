package io.lockstep.ops.config;

import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Suggests the right word for a misspelled one. */
public final class NearestWord {
  private NearestWord() {}

  /** The most similar word; null if all differ in more than a third of the letters. */
  public static @Nullable String among(Collection<String> words, String misspelled) {
    return words.stream()
        .filter(word -> distance(word, misspelled) <= Math.max(1, misspelled.length() / 3))
        .min(Comparator.comparingInt(word -> distance(word, misspelled)))
        .orElse(null);
  }

  /**
   * The edit distance: counts insertions, deletions, replacements and swaps of adjacent letters.
   */
  private static int distance(String a, String b) {
    int[][] costs = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          costs[i][j] = i + j;
          continue;
        }
        int replaced = costs[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        costs[i][j] = Math.min(replaced, 1 + Math.min(costs[i - 1][j], costs[i][j - 1]));
        boolean swapped =
            i > 1
                && j > 1
                && a.charAt(i - 1) == b.charAt(j - 2)
                && a.charAt(i - 2) == b.charAt(j - 1);
        if (swapped) {
          costs[i][j] = Math.min(costs[i][j], costs[i - 2][j - 2] + 1);
        }
      }
    }
    return costs[a.length()][b.length()];
  }
}
