package io.lockstep.service;

import java.util.function.Consumer;

/**
 * Chooses the {@link SendWindow} of a request. The windows are independent, so small requests pass
 * large ones, and each kind gets its turn. Thread-safe.
 */
final class SendWindows {
  private static final int MEDIUM_BYTES = 64 << 10;

  private final SendWindow urgent;
  private final SendWindow bulkRenewals;
  private final SendWindow acquires;
  private final SendWindow smallWrites;
  private final SendWindow mediumWrites;
  private final SendWindow largeWrites;

  SendWindows(CoordinatorParts parts, Sweeper sweeper, Consumer<Submission> send) {
    WindowPeriod period = new WindowPeriod(parts);
    urgent = new SendWindow(parts, sweeper, period, send);
    bulkRenewals = new SendWindow(parts, sweeper, period, send);
    acquires = new SendWindow(parts, sweeper, period, send);
    smallWrites = new SendWindow(parts, sweeper, period, send);
    mediumWrites = new SendWindow(parts, sweeper, period, send);
    largeWrites = new SendWindow(parts, sweeper, period, send);
  }

  /** Sends a request at its turn. A small renewal, release or internal command never waits. */
  void offer(Submission submission) {
    int bytes = submission.payload.length();
    boolean small = bytes <= Admission.SMALL_BYTES;
    SendWindow larger = bytes <= MEDIUM_BYTES ? mediumWrites : largeWrites;
    SendWindow window =
        switch (submission.priority) {
          case RENEW, SERVICE -> small ? null : bulkRenewals;
          case ACQUIRE, IDS -> small ? acquires : larger;
          case WRITE, REMOVE -> small ? smallWrites : larger;
        };
    if (window == null) {
      urgent.send(submission);
    } else {
      window.offer(submission);
    }
  }
}
