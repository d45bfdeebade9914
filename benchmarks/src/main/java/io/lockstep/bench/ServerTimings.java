package io.lockstep.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.PriorityQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shows where slow writes spend their time. Computes the mean values of the {@code Server-Timing}
 * header over the slowest 1% of the responses (at most 100,000 responses). The phases queue,
 * replicate and apply follow each other; fsync runs during replicate. The remaining time is spent
 * on the network and in the client.
 */
public final class ServerTimings {
  private static final List<String> NAMES = List.of("queue", "fsync", "replicate", "apply");
  private static final Pattern HEADER =
      Pattern.compile("\\r\\nserver-timing: *([^\\r]*)\\r", Pattern.CASE_INSENSITIVE);
  private static final Pattern SPAN = Pattern.compile("([a-z]+);dur=([0-9.]+)");

  private static final int SAMPLES_MAX = 100_000;

  /** The slowest responses. The head of the queue is the fastest of them, and is evicted first. */
  private final PriorityQueue<Sample> samples =
      new PriorityQueue<>(Comparator.comparingLong(Sample::micros));

  private long responses;

  /**
   * One response.
   *
   * @param micros the latency that the client measured
   * @param millis the duration of each phase, in the order of {@code NAMES}
   */
  private record Sample(long micros, List<Double> millis) {}

  /**
   * Records one response. A response without the header is ignored.
   *
   * @param micros the latency that the client measured
   * @param head the status line and the headers
   */
  void record(long micros, String head) {
    Matcher header = HEADER.matcher(head);
    if (!header.find()) {
      return;
    }
    List<Double> millis = new ArrayList<>(Collections.nCopies(NAMES.size(), 0.0));
    Matcher span = SPAN.matcher(header.group(1));
    while (span.find()) {
      int part = NAMES.indexOf(span.group(1));
      if (part >= 0) {
        millis.set(part, Double.valueOf(span.group(2)));
      }
    }
    responses++;
    samples.add(new Sample(micros, millis));
    if (samples.size() > SAMPLES_MAX) {
      samples.remove();
    }
  }

  /**
   * Returns the mean values as text, which ends the result line. The text is empty if no response
   * had the header.
   */
  public String slowest() {
    if (samples.isEmpty()) {
      return "";
    }
    List<Sample> slow = new ArrayList<>(samples);
    slow.sort(Comparator.comparingLong(Sample::micros).reversed());
    slow = slow.subList(0, Math.clamp(responses / 100, 1, slow.size()));
    StringBuilder text = new StringBuilder();
    text.append(" slowest=").append(slow.size());
    text.append(millis("whole", slow.stream().mapToLong(Sample::micros).average(), 1_000));
    for (int i = 0; i < NAMES.size(); i++) {
      int part = i;
      text.append(
          millis(
              NAMES.get(i),
              slow.stream().mapToDouble(sample -> sample.millis.get(part)).average(),
              1));
    }
    return text.toString();
  }

  private static String millis(String name, OptionalDouble mean, double unit) {
    return String.format(Locale.ROOT, " %s=%.2fms", name, mean.orElseThrow() / unit);
  }
}
