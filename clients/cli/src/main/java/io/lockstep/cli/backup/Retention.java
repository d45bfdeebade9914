package io.lockstep.cli.backup;

import io.lockstep.cli.common.CommandException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of {@code --keep}. A rule such as {@code 7d} keeps the newest backup of each of the
 * last seven days that have one. No rule reads the clock, so neither a long outage nor a clock that
 * jumps empties the folder.
 */
record Retention(List<Rule> rules) {
  static final Retention ALL = new Retention(List.of(new Rule(Integer.MAX_VALUE, "")));
  static final Retention NEWEST = new Retention(List.of(new Rule(1, "")));

  private static final Pattern RULE = Pattern.compile("([1-9][0-9]{0,5}) *(h|d|w|mo|y|)");

  /** Keeps one backup in each of {@code count} units; with an empty unit, the last backups. */
  record Rule(int count, String unit) {
    private long unitOf(Instant time, int position) {
      LocalDate day = LocalDate.ofInstant(time, ZoneOffset.UTC);
      return switch (unit) {
        case "h" -> time.getEpochSecond() / 3_600;
        case "d" -> day.toEpochDay();
        case "w" -> day.toEpochDay() - day.getDayOfWeek().getValue();
        case "mo" -> day.getYear() * 12L + day.getMonthValue();
        case "y" -> day.getYear();
        default -> position;
      };
    }
  }

  static Retention parse(String given) {
    String text = given.strip().toLowerCase(Locale.ROOT);
    if (text.equals("all")) {
      return ALL;
    }
    List<Rule> rules = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      Matcher rule = RULE.matcher(part.strip());
      if (!rule.matches()) {
        throw CommandException.usage(
            "--keep has '"
                + part
                + "': give 'all', or counts with h, d, w, mo, y or no unit, as in 24h,7d,4w");
      }
      rules.add(new Rule(Integer.parseInt(rule.group(1)), rule.group(2)));
    }
    return new Retention(rules);
  }

  /**
   * Returns the positions of the backups that stay. The first is always among them.
   *
   * @param periods the periods of the backups, beginning with the one that was written last
   */
  BitSet kept(List<Instant> periods) {
    BitSet kept = new BitSet();
    for (Rule rule : rules) {
      Set<Long> units = new HashSet<>();
      for (int i = 0; i < periods.size() && units.size() < rule.count(); i++) {
        if (units.add(rule.unitOf(periods.get(i), i))) {
          kept.set(i);
        }
      }
    }
    return kept;
  }
}
