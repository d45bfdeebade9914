package io.lockstep.kv.lock;

import java.util.Locale;

/** The conditions of locks, elections, semaphores and claims that need an operator. */
public enum LockProblem {
  DEADLOCK,
  /** A grant has outlived the limit that its holder has stated. */
  OVERDUE,
  /** The grants of a lock or semaphore keep expiring. */
  EXPIRING,
  /** The leaders of an election keep failing. */
  UNSTABLE,
  /** A job has missed a due time, or a whole interval has passed without a success. */
  LATE,
  /** The last run of a job has failed. */
  FAILING,
  /** A run has outlasted the next due time or its interval, or keeps refusing later starts. */
  OVERRUNNING,
  /** The hosts of a job keep stating different schedules. */
  CONFLICTING;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
