package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Result;
import io.lockstep.service.CoordinatorFixture.Answers;
import org.junit.jupiter.api.Test;

/** Counts the entries for renewals, with a log that commits at once. */
class QuietRenewalsTest {
  private final CoordinatorFixture node = new CoordinatorFixture();
  private int entries;

  @Test
  void manyIndependentRenewalsShareAnEntryForEachWindow() {
    int count = entriesInTheThirdSecond(lease(15_000), 2);
    assertTrue(count >= 19 && count <= 21, count + " entries");
  }

  @Test
  void renewalsKeepSharingEntriesAfterAGapInTheirArrival() {
    LeaseId lease = lease(15_000);
    entriesInTheThirdSecond(lease, 2);
    entries = 0;
    for (int millis = 0; millis < 1_000; millis++) {
      if (millis % 300 >= 80) {
        renew(lease);
      }
      advance();
    }
    assertTrue(entries <= 21, entries + " entries");
  }

  @Test
  void fewRenewalsDoNotWait() {
    assertEquals(50, entriesInTheThirdSecond(lease(15_000), 20));
  }

  @Test
  void renewalsWithoutTimeToSpareDoNotWait() {
    assertEquals(500, entriesInTheThirdSecond(lease(4_000), 2));
  }

  @Test
  void clientThatRenewsOneAfterAnotherKeepsItsRate() {
    LeaseId lease = lease(15_000);
    Answers open = renew(lease);
    for (int millis = 0; millis < 5_000; millis++) {
      advance();
      open = open.all.isEmpty() ? open : renew(lease);
    }
    assertTrue(entries > 4_800, entries + " renewals");
  }

  private int entriesInTheThirdSecond(LeaseId lease, int periodMillis) {
    for (int second = 0; second < 3; second++) {
      entries = 0;
      for (int millis = 0; millis < 1_000; millis++) {
        if (millis % periodMillis == 0) {
          renew(lease);
        }
        advance();
      }
    }
    return entries;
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
