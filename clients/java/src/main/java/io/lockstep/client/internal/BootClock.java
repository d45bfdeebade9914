package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The monotonic clock plus the time for which the machine was suspended. A suspension shows as a
 * jump of a coarse clock against the monotonic one. The coarse clock is {@code /proc/uptime} on
 * Linux and the wall clock elsewhere.
 */
final class BootClock implements Clock {
  private static final File UPTIME = new File("/proc/uptime");
  private static final long JUMP_MIN = 30_000_000;

  static final Clock SYSTEM =
      new BootClock(System::nanoTime, UPTIME.canRead() ? BootClock::uptime : BootClock::wallClock);

  /** The last known lead of the coarse clock, and the sum of its forward jumps. */
  private record Offset(long lead, long suspended) {}

  private final Clock monotonic;
  private final Supplier<OptionalLong> coarse;
  private final AtomicReference<Offset> offset;

  BootClock(Clock monotonic, Supplier<OptionalLong> coarse) {
    this.monotonic = monotonic;
    this.coarse = coarse;
    long lead = coarse.get().orElse(0) - monotonic.nanos();
    this.offset = new AtomicReference<>(new Offset(lead, 0));
  }

  @Override
  public long nanos() {
    while (true) {
      Offset known = offset.get();
      // Two readings enclose the coarse one, so a pause of this thread does not look like a jump.
      long before = monotonic.nanos();
      OptionalLong reading = coarse.get();
      long after = monotonic.nanos();
      Offset next = known;
      if (reading.isPresent()) {
        long leadMin = reading.getAsLong() - after;
        long leadMax = reading.getAsLong() - before;
        if (leadMin - known.lead > JUMP_MIN) {
          next = new Offset(leadMin, known.suspended + leadMin - known.lead);
        } else if (known.lead - leadMax > JUMP_MIN) {
          next = new Offset(leadMax, known.suspended);
        }
      }
      if (offset.compareAndSet(known, next)) {
        return after + next.suspended;
      }
    }
  }

  private static OptionalLong wallClock() {
    return OptionalLong.of(System.currentTimeMillis() * 1_000_000);
  }

  private static OptionalLong uptime() {
    try (InputStream in = new FileInputStream(UPTIME)) {
      String text = new String(in.readNBytes(32), US_ASCII);
      return OptionalLong.of((long) (Double.parseDouble(text.split(" ", 2)[0]) * 1e9));
    } catch (IOException | NumberFormatException e) {
      // The process may have no free file descriptor. The next reading sees a missed jump.
      return OptionalLong.empty();
    }
  }
}
