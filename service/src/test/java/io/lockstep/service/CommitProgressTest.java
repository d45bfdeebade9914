package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommitProgressTest {
  private final CommitProgress progress = new CommitProgress(1_000);

  private boolean isStalled(long lastIndex, long commitIndex, long atMillis) {
    return progress.isStalled(lastIndex, commitIndex, TimeUnit.MILLISECONDS.toNanos(atMillis));
  }

  @Test
  void leaderThatCommitsNothingIsStalled() {
    assertFalse(isStalled(5, 4, 0));
    assertFalse(isStalled(6, 4, 1_000));
    assertTrue(isStalled(7, 4, 1_001));
    assertFalse(isStalled(7, 5, 1_100), "an entry was committed");
    assertFalse(isStalled(7, 5, 4_102), "the limit has grown by twice the last wait");
    assertTrue(isStalled(7, 5, 4_103));
  }

  @Test
  void steadySlowCommitsAreNoStallAndFastOnesRestoreTheLimit() {
    for (long now = 0; now < 60_000; now += 250) {
      assertEquals(now > 1_000 && now < 2_000, isStalled(1_000, now / 2_000, now), "at " + now);
    }
    for (long now = 60_000; now <= 75_000; now += 250) {
      assertFalse(isStalled(now + 1, now, now));
    }
    assertTrue(isStalled(75_001, 75_000, 76_001));
  }

  /** On a busy machine the check can run late, just after a new leader appended its first entry. */
  @Test
  void lateCheckOfANewEntryIsNoStall() {
    assertFalse(isStalled(4, 4, 0));
    assertFalse(isStalled(5, 4, 5_000));
    assertTrue(isStalled(5, 4, 6_001));
  }
}
