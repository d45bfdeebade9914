package io.lockstep.service.job;

import java.util.List;
import java.util.Locale;

/** A field of a cron expression. The values that it allows are the bits of a {@code long}. */
enum CronField {
  SECOND("second", 0, 59, ""),
  MINUTE("minute", 0, 59, ""),
  HOUR("hour", 0, 23, ""),
  DAY("day of the month", 1, 31, ""),
  MONTH(
      "month",
      1,
      12,
      "january february march april may june july august september october november december"),
  /** Sunday is both 0 and 7. */
  WEEKDAY("day of the week", 0, 7, "sunday monday tuesday wednesday thursday friday saturday");

  private static final int ABBREVIATION_CHARS = 3;

  private final String title;
  private final int min;
  private final int max;
  private final String names;

  CronField(String title, int min, int max, String names) {
    this.title = title;
    this.min = min;
    this.max = max;
    this.names = names;
  }

  /** Parses a list of values, ranges and steps. */
  long parseList(String text) {
    long bits = 0;
    for (String item : text.split(",", -1)) {
      bits |= parseItem(item);
    }
    return bits;
  }

  /** Parses {@code *}, {@code 5} or {@code 5-10}, each with an optional step such as {@code /2}. */
  long parseItem(String item) {
    int slash = item.indexOf('/');
    String range = slash < 0 ? item : item.substring(0, slash);
    int step = slash < 0 ? 1 : number(item.substring(slash + 1), 1, max + 1, "step");
    int dash = range.indexOf('-');
    int first = min;
    int last = max;
    if (!range.equals("*")) {
      first = value(dash < 0 ? range : range.substring(0, dash));
      last = dash >= 0 ? value(range.substring(dash + 1)) : slash < 0 ? first : max;
    }
    if (this == WEEKDAY && first > last) {
      first %= max;
      last = first > last && last == 0 ? max : last;
    }
    if (first > last) {
      throw new InvalidScheduleException(
          "has the range '%s', which ends before it begins: split it in two".formatted(range));
    }
    long bits = 0;
    for (int value = first; value <= last; value += step) {
      bits |= 1L << value;
    }
    return bits;
  }

  /** Parses a number, a name, or the first three letters of a name. */
  int value(String text) {
    if (text.length() >= ABBREVIATION_CHARS) {
      List<String> all = List.of(names.split(" ", -1));
      for (int i = 0; i < all.size(); i++) {
        String name = all.get(i);
        if (name.equals(text) || (text.length() == ABBREVIATION_CHARS && name.startsWith(text))) {
          return min + i;
        }
      }
    }
    return number(text, min, max, title);
  }

  static int number(String text, int min, int max, String title) {
    boolean isNumber =
        !text.isEmpty() && text.length() <= 2 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    int number = isNumber ? Integer.parseInt(text) : -1;
    if (number < min || number > max) {
      throw new InvalidScheduleException(
          String.format(Locale.ROOT, "has the %s '%s': use %d to %d", title, text, min, max));
    }
    return number;
  }
}
