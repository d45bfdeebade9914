package io.lockstep.cli.history;

import io.lockstep.client.Bytes;
import java.util.List;

/**
 * The lines in which two values differ. It omits the lines that begin or end both values, and the
 * common start of a long line.
 */
public record ValueDifference(List<String> before, List<String> after) {
  /** The characters that stay before the first difference in a line. */
  private static final int CONTEXT = 20;

  public static ValueDifference of(Bytes before, Bytes after) {
    List<String> one = lines(before);
    List<String> other = lines(after);
    int shorter = Math.min(one.size(), other.size());
    int start = 0;
    while (start < shorter && one.get(start).equals(other.get(start))) {
      start++;
    }
    int end = 0;
    while (start + end < shorter
        && one.get(one.size() - 1 - end).equals(other.get(other.size() - 1 - end))) {
      end++;
    }
    one = one.subList(start, one.size() - end);
    other = other.subList(start, other.size() - end);
    return one.size() == 1 && other.size() == 1
        ? ofLines(one.get(0), other.get(0))
        : new ValueDifference(one, other);
  }

  public static List<String> lines(Bytes value) {
    return List.of(value.toString().split("\n", -1));
  }

  private static ValueDifference ofLines(String one, String other) {
    int same = 0;
    while (same < Math.min(one.length(), other.length())
        && one.charAt(same) == other.charAt(same)) {
      same++;
    }
    if (same <= 2 * CONTEXT) {
      return new ValueDifference(List.of(one), List.of(other));
    }
    int from = same - CONTEXT - (Character.isLowSurrogate(one.charAt(same - CONTEXT)) ? 1 : 0);
    return new ValueDifference(
        List.of("..." + one.substring(from)), List.of("..." + other.substring(from)));
  }
}
