package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.append;
import static io.lockstep.raft.node.NodeFixture.committed;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.Input;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when proposals are passed to the core. */
class ProposalQueueTest {
  private final NodeFixture node = new NodeFixture();

  @BeforeEach
  void start() {
    node.start();
  }

  @Test
  void proposalsWaitForThePreviousBatchAndFormTheNext() {
    propose("a");
    propose("b");
    propose("c");
    assertEquals(List.of(1), batches(), "the first does not wait");
    node.effectsNow(committed(first(), 1));
    assertEquals(List.of(1, 2), batches());
  }

  @Test
  void theNextBatchDoesNotWaitLongForACommit() {
    propose("a");
    node.time.passMillis(1);
    propose("b");
    turn();
    assertEquals(List.of(1), batches());
    node.time.passMillis(1);
    turn();
    assertEquals(List.of(1, 1), batches());
  }

  @Test
  void aTickTakesWaitingProposals() {
    propose("a");
    propose("b");
    node.time.passMillis(22);
    assertEquals(List.of(1, 1), batches());
  }

  @Test
  void aProposalDoesNotWaitIfNoBatchIsInFlight() {
    propose("a");
    node.effectsNow(committed(first(), 1));
    propose("b");
    assertEquals(List.of(1, 1), batches());
  }

  @Test
  void withManyClientsABatchWaitsForThoseThatHaveJustGotTheirResults() {
    commitOneWhileWaiting(ProposalQueue.GATHER_PROPOSALS_MIN - 1);
    assertEquals(List.of(1), batches());
    propose("the first client again");
    assertEquals(List.of(1, ProposalQueue.GATHER_PROPOSALS_MIN), batches());
  }

  @Test
  void aBatchWaitsAtMostAMillisecondForMoreProposals() {
    commitOneWhileWaiting(ProposalQueue.GATHER_PROPOSALS_MIN - 1);
    node.time.passMillis(1);
    assertEquals(List.of(1, ProposalQueue.GATHER_PROPOSALS_MIN - 1), batches());
  }

  @Test
  void withFewClientsABatchDoesNotWaitForMoreProposals() {
    commitOneWhileWaiting(ProposalQueue.GATHER_PROPOSALS_MIN - 2);
    assertEquals(List.of(1, ProposalQueue.GATHER_PROPOSALS_MIN - 2), batches());
  }

  @Test
  void afterASlowCommitABatchDoesNotWaitForMoreProposals() {
    for (int i = 0; i < ProposalQueue.GATHER_PROPOSALS_MIN; i++) {
      propose("p" + i);
    }
    node.time.passMillis(1);
    node.effectsNow(committed(first(), 1));
    assertEquals(List.of(1, ProposalQueue.GATHER_PROPOSALS_MIN - 1), batches());
  }

  @Test
  void deferrableProposalsShareTheBatchOfTheNextOtherProposalInTheirOrder() {
    propose("a", true);
    propose("b", true);
    assertEquals(List.of(), batches());
    propose("c");
    assertEquals(
        List.of(Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c")),
        node.core.inputs(Input.Propose.class).getFirst().proposals().stream()
            .map(Input.Proposal::command)
            .toList());
  }

  @Test
  void deferrableProposalsWaitUntilTheOldestHasWaitedTwoMilliseconds() {
    propose("a", true);
    node.time.passMillis(1);
    propose("b", true);
    assertEquals(List.of(), batches());
    node.time.passMillis(1);
    assertEquals(List.of(2), batches());
  }

  @Test
  void afterASlowCommitADeferrableProposalWaitsForAFifthOfItsTime() {
    commitOneAfter(100);
    propose("b", true);
    node.time.passMillis(19);
    assertEquals(List.of(1), batches());
    node.time.passMillis(1);
    assertEquals(List.of(1, 1), batches());
  }

  @Test
  void afterASlowCommitTheNextBatchDoesNotWaitForATick() {
    commitOneAfter(101);
    node.propose("b");
    node.time.passMillis(0);
    propose("c");
    node.time.passMillis(3);
    assertEquals(List.of(1, 1, 1), batches());
  }

  private void commitOneAfter(long millis) {
    propose("a");
    node.time.passMillis(millis);
    node.effectsNow(committed(first(), 1));
  }

  private void commitOneWhileWaiting(int waiting) {
    for (int i = 0; i <= waiting; i++) {
      propose("p" + i);
    }
    node.effectsNow(committed(first(), 1));
  }

  @Test
  void waitingProposalsAreRefusedWhenTheNodeStops() {
    propose("a");
    propose("b");
    node.node.stop(() -> {});
    node.time.passMillis(20);
    assertEquals(
        List.of("a " + new Outcome.Unknown(), "b " + new Outcome.NotLeader(null)), node.answers);
    propose("c");
    assertEquals("c " + new Outcome.NotLeader(null), node.answers.getLast());
  }

  private void propose(String command) {
    propose(command, false);
  }

  private void propose(String command, boolean deferrable) {
    node.core.script =
        input -> input instanceof Input.Propose ? List.of(append(1, 1, 1)) : List.of();
    node.node.propose(Bytes.utf8(command), node.caller(command, deferrable));
    node.time.passMillis(0);
    node.core.script = input -> List.of();
  }

  private void turn() {
    node.turn();
    node.time.passMillis(0);
  }

  private Input.Proposal first() {
    return node.core.inputs(Input.Propose.class).getFirst().proposals().getFirst();
  }

  private List<Integer> batches() {
    return node.core.inputs(Input.Propose.class).stream().map(p -> p.proposals().size()).toList();
  }
}
