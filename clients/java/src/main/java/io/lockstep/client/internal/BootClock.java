package io.lockstep.client.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The monotonic clock plus the time for which the machine was suspended. A suspension shows as a
 * jump of a coarse clock against the monotonic one. The coarse clock is {@code /proc/uptime} on
 * Linux and the wall clock elsewhere.
 */
final class BootClock implements Clock {
  private static final File UPTIME = new File("/proc/uptime");
  private static final long JUMP_MIN = 30_000_000;
  private static final long WALL_JUMP_MIN = 10_000_000;

  static final Clock SYSTEM =
      new BootClock(
          System::nanoTime,
          BootClock::wallClock,
          UPTIME.canRead() ? BootClock::uptime : () -> OptionalLong.of(wallClock()));

  /** The lead of the coarse clock, the sum of its forward jumps, and the lead of the wall clock. */
  private record Offset(long lead, long suspended, long wallLead) {}

  private final Clock monotonic;
  private final LongSupplier wall;
  private final Supplier<OptionalLong> coarse;
  private final AtomicReference<Offset> offset;

  BootClock(Clock monotonic, LongSupplier wall, Supplier<OptionalLong> coarse) {
    this.monotonic = monotonic;
    this.wall = wall;
    this.coarse = coarse;
    long wallTime = wall.getAsLong();
    long coarseTime = coarse.get().orElse(0);
    long now = monotonic.nanos();
    this.offset = new AtomicReference<>(new Offset(coarseTime - now, 0, wallTime - now));
  }

  @Override
  public long nanos() {
    while (true) {
      Offset known = offset.get();
      long before = monotonic.nanos();
      long wallTime = wall.getAsLong();
      // Reading a file is slow. A suspension also makes the wall clock jump, which is fast to read.
      if (Math.abs(wallTime - before - known.wallLead) < WALL_JUMP_MIN) {
        return before + known.suspended;
      }
      // Two readings enclose the coarse one, so a pause of this thread does not look like a jump.
      OptionalLong reading = coarse.get();
      long after = monotonic.nanos();
      if (reading.isEmpty()) {
        return after + known.suspended;
      }
      long leadMin = reading.getAsLong() - after;
      long leadMax = reading.getAsLong() - before;
      // A pause of this thread must not overstate this lead, which could hide a later suspension.
      long wallLead = wallTime - after;
      Offset next = new Offset(known.lead, known.suspended, wallLead);
      if (leadMin - known.lead > JUMP_MIN) {
        next = new Offset(leadMin, known.suspended + leadMin - known.lead, wallLead);
      } else if (known.lead - leadMax > JUMP_MIN) {
        next = new Offset(leadMax, known.suspended, wallLead);
      }
      if (offset.compareAndSet(known, next)) {
        return after + next.suspended;
      }
    }
  }

  private static long wallClock() {
    return System.currentTimeMillis() * 1_000_000;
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
