package io.lockstep.cli.common;

import io.lockstep.time.PastPointParser;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Reads times as people type them, and writes them, in one time zone. */
public record Times(ZoneId zone) {
  /** The times of the zone in the variable {@code TZ}, or else of the system's zone. */
  public static Times of(Invocation invocation) {
    String name = invocation.variable("TZ");
    ZoneId zone = name == null ? null : PastPointParser.region(name);
    return new Times(zone == null ? ZoneId.systemDefault() : zone);
  }

  /** Formats a time to the second, with the offset of the zone. {@link #parse} reads the text. */
  public String format(Instant time) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        time.truncatedTo(ChronoUnit.SECONDS).atZone(zone));
  }

  /** Formats the start of the history. The second before it would be refused as input. */
  public String formatRoundedUp(Instant time) {
    return format(time.plusNanos(999_999_999));
  }

  /** As {@link PastPointParser#time}, in this zone unless the text names another. */
  public @Nullable Instant parse(String text, Instant now) {
    return PastPointParser.time(text, this::zone, now);
  }
}
