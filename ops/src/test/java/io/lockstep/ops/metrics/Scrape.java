package io.lockstep.ops.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One response of {@code /metrics}. A missing metric fails the test; it has no default value.
 *
 * <p>A series is written as on the page: {@code name} or {@code name{a="1",b="2"}}.
 */
public final class Scrape {
  private static final Pattern SAMPLE = Pattern.compile("([\\w:]+(?:\\{.*})?) (\\S+)");
  private static final int SIMILAR_MAX = 8;

  private final String source;
  private final Map<String, String> values = new LinkedHashMap<>();

  private Scrape(String source) {
    this.source = source;
  }

  /**
   * Parses a response. Fails unless it has the status 200 and is a page of metrics.
   *
   * @param source who has sent the response, for the message of a failure
   */
  public static Scrape of(String source, int status, String body) {
    assertEquals(200, status, () -> "the status of the metrics of " + source + ": " + body);
    Scrape scrape = new Scrape(source);
    body.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).forEach(scrape::add);
    return scrape;
  }

  private void add(String line) {
    Matcher sample = SAMPLE.matcher(line);
    if (!sample.matches()) {
      throw new AssertionError(source + " has sent a line that is no metric: " + line);
    }
    values.put(sample.group(1), sample.group(2));
  }

  /** The value of a series. Fails if the series is missing or is not a number. */
  public double value(String series) {
    String text = values.get(series);
    if (text == null) {
      throw missing(series);
    }
    double value = Double.parseDouble(text.replace("Inf", "Infinity"));
    assertFalse(Double.isNaN(value), () -> series + " of " + source + " is NaN");
    return value;
  }

  /** All series of a metric. Fails if there is none. */
  public List<String> series(String name) {
    List<String> found =
        values.keySet().stream()
            .filter(one -> one.equals(name) || one.startsWith(name + "{"))
            .toList();
    if (found.isEmpty()) {
      throw missing(name);
    }
    return found;
  }

  /** Whether the series exists, for one that appears only after its first event. */
  public boolean has(String series) {
    return values.containsKey(series);
  }

  /** Fails if a series begins with {@code prefix}, or if the page is empty and so shows nothing. */
  public void assertAbsent(String prefix) {
    assertFalse(values.isEmpty(), () -> source + " has no metrics at all");
    assertEquals(
        List.of(),
        values.keySet().stream().filter(one -> one.startsWith(prefix)).toList(),
        () -> "metrics of " + source + " that must be absent");
  }

  private AssertionError missing(String series) {
    List<String> similar =
        values.keySet().stream()
            .sorted(Comparator.comparingInt(one -> -commonPrefix(one, series)))
            .limit(SIMILAR_MAX)
            .toList();
    return new AssertionError(source + " has no metric " + series + "; similar: " + similar);
  }

  private static int commonPrefix(String one, String other) {
    int length = 0;
    while (length < Math.min(one.length(), other.length())
        && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return length;
  }
}
