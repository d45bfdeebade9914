package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static io.lockstep.service.CoordinatorFixture.put;
import static io.lockstep.service.CoordinatorFixture.renew;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderContactTest {
  private static final Command RENEW = renew(new LeaseId(1, 1));

  @Test
  void onlyRenewalsAreRefusedAtOnceAndOnlyAfterLongWithoutALeader() {
    CoordinatorFixture node = new CoordinatorFixture();
    node.coordinator.start();
    node.leader = null;
    node.time.advance(1_500);
    assertEquals(List.of(), node.submit(RENEW, 5_000).all, "it waits for an election");

    node.time.advance(1_000);
    assertEquals(
        new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER),
        node.submit(RENEW, 5_000).only());
    assertEquals(List.of(), node.submit(put("k"), 5_000).all);

    node.leader = OTHER;
    assertEquals(List.of(), node.submit(RENEW, 5_000).all);
  }
}
