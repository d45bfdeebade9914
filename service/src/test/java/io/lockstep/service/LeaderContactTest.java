package io.lockstep.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Renewal;
import io.lockstep.service.CoordinatorFixture.Answers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The requests that a node refuses when it has long been without a leader. */
class LeaderContactTest {
  private static final Command RENEW = CoordinatorFixture.renew(new LeaseId(1, 1));
  private final CoordinatorFixture node = new CoordinatorFixture();

  private void loseLeaderFor(long millis) {
    node.coordinator.start();
    node.leader = null;
    node.time.advance(millis);
  }

  private void assertAppliedAfterElection(Answers answers) {
    node.leader = CoordinatorFixture.SELF;
    node.time.advance(100);
    node.commit();
    assertInstanceOf(SubmissionResult.Done.class, answers.only());
  }

  @Test
  void renewalsOfLeasesAndSessionsAreRefusedAtOnce() {
    loseLeaderFor(3_000);
    SubmissionResult refused = new SubmissionResult.NotApplied(RequestRefusal.NO_LEADER);
    assertEquals(refused, node.submit(RENEW, 5_000).only());
    Command session = new Command.Renew(List.of(new Renewal.OfSession(1, 1)));
    assertEquals(refused, node.submit(session, 30_000).only());
  }

  @Test
  void renewalWaitsForAShortElection() {
    loseLeaderFor(1_000);
    assertAppliedAfterElection(node.submit(RENEW, 5_000));
  }

  @Test
  void renewalWithALongTimeoutWaitsForTheNextLeader() {
    loseLeaderFor(3_000);
    assertAppliedAfterElection(node.submit(RENEW, 6_000));
  }

  @Test
  void writeWaitsForTheNextLeader() {
    loseLeaderFor(3_000);
    assertAppliedAfterElection(node.submit(CoordinatorFixture.put("k"), 5_000));
  }
}
