package io.lockstep.kv.command;

import java.util.regex.Pattern;

/** The fixed limits of schedules of backups. They are part of the format. */
public final class BackupLimits {
  /** Schedules count against no quota, so this number bounds their size. */
  public static final int SCHEDULES_MAX = 16;

  /** The shortest period, and the shortest time to live of a claim. */
  public static final long MILLIS_MIN = 1_000;

  public static final long EVERY_MILLIS_MAX = 366 * 86_400_000L;
  public static final long TTL_MILLIS_MAX = 600_000;

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");

  private BackupLimits() {}

  /** Whether a schedule can have this name, which appears in file names and labels of metrics. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }
}
