package io.lockstep.system.harness;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The text form in which clients and watchers record changes of keys. */
public final class Change {
  private static final Pattern INCREMENT =
      Pattern.compile("put ([^ ]+)=([0-9]+) by ([^ ]+)", Pattern.DOTALL);

  private Change() {}

  /** The mutation {@code by} increased the key {@code key} to {@code count}. */
  public record Increment(String key, long count, String by) {
    /** The value that this mutation writes. */
    public String value() {
      return count + " by " + by;
    }
  }

  public static String put(String key, String value) {
    return "put " + key + "=" + value;
  }

  /** A key expired with its lease. */
  public static String expire(String key) {
    return "expire " + key;
  }

  public static String delete(String key) {
    return "delete " + key;
  }

  /** Parses an increment; null for any other change. */
  public static @Nullable Increment increment(String change) {
    Matcher matcher = INCREMENT.matcher(change);
    return matcher.matches()
        ? new Increment(matcher.group(1), Long.parseLong(matcher.group(2)), matcher.group(3))
        : null;
  }
}
