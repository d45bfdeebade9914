package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Counts the entries for renewals, with a log that commits at once. */
class QuietRenewalsTest {
  private final CoordinatorFixture node = new CoordinatorFixture();
  private int entries;

  @Test
  void manyIndependentRenewalsShareAnEntryForEachWindow() {
    int count = entriesInTheThirdSecond(leases(15_000, 5_000), 2);
    assertTrue(count >= 19 && count <= 21, count + " entries");
  }

  @Test
  void renewalsKeepSharingEntriesAfterAGapInTheirArrival() {
    Queue<LeaseId> fleet = leases(15_000, 5_000);
    entriesInTheThirdSecond(fleet, 2);
    entries = 0;
    for (int millis = 0; millis < 1_000; millis++) {
      if (millis % 300 >= 80) {
        renew(fleet.remove());
      }
      advance();
    }
    assertTrue(entries <= 21, entries + " entries");
  }

  @Test
  void fewRenewalsDoNotWait() {
    assertEquals(50, entriesInTheThirdSecond(leases(15_000, 5_000), 20));
  }

  @Test
  void renewalsWithoutTimeToSpareDoNotWait() {
    assertEquals(500, entriesInTheThirdSecond(leases(6_000, 2_000), 2));
  }

  @Test
  void earlyRenewalsDoNotWait() {
    assertEquals(500, entriesInTheThirdSecond(leases(60_000, 2_000), 2));
  }

  @Test
  void clientThatRenewsInALoopKeepsItsRateBesideAFleet() {
    Queue<LeaseId> fleet = leases(15_000, 5_000);
    entriesInTheThirdSecond(fleet, 2);
    LeaseId own = lease(15_000);
    int renewals = 0;
    Answers open = renew(own);
    for (int millis = 0; millis < 1_000; millis++) {
      renew(fleet.remove());
      advance();
      if (!open.all.isEmpty()) {
        renewals++;
        open = renew(own);
      }
    }
    assertEquals(1_000, renewals);
  }

  @Test
  void clientThatRenewsItsLeasesOneAfterAnotherKeepsItsRate() {
    Queue<LeaseId> own = leases(15_000, 5_000);
    Answers open = renew(own.remove());
    for (int millis = 0; millis < 5_000; millis++) {
      advance();
      open = open.all.isEmpty() ? open : renew(own.remove());
    }
    assertTrue(entries > 4_800, entries + " renewals");
  }

  private int entriesInTheThirdSecond(Queue<LeaseId> fleet, int periodMillis) {
    for (int second = 0; second < 3; second++) {
      entries = 0;
      for (int millis = 0; millis < 1_000; millis++) {
        if (millis % periodMillis == 0) {
          renew(fleet.remove());
        }
        advance();
      }
    }
    return entries;
  }

  /** Enough leases that a test renews each only once. They keep their age. */
  private Queue<LeaseId> leases(long ttlMillis, long ageMillis) {
    Queue<LeaseId> leases = new ArrayDeque<>();
    for (int i = 0; i <= 5_000; i++) {
      leases.add(lease(ttlMillis));
    }
    node.advanceClusterTime(ageMillis);
    return leases;
  }

  private Answers renew(LeaseId lease) {
    return node.submit(CoordinatorFixture.renew(lease), 5_000);
  }

  private void advance() {
    node.time.advance(1);
    entries += node.proposed.size();
    node.commit();
  }

  private LeaseId lease(long ttlMillis) {
    Result granted = node.applyElsewhere(new Command.LeaseGrant(ttlMillis, 1)).result();
    return ((Result.LeaseGranted) granted).lease();
  }
}
