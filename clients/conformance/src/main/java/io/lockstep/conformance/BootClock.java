package io.lockstep.conformance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads {@code CLOCK_BOOTTIME}, which is the same in all processes of a Linux machine. */
final class BootClock {
  /** The step in which {@code /proc/uptime} advances. */
  static final long RESOLUTION_MS = 10;

  private BootClock() {}

  static long millis() {
    try {
      String uptime = Files.readString(Path.of("/proc/uptime"));
      return Math.round(Double.parseDouble(uptime.substring(0, uptime.indexOf(' '))) * 1000);
    } catch (IOException e) {
      throw new UncheckedIOException("the conformance suite needs Linux", e);
    }
  }
}
