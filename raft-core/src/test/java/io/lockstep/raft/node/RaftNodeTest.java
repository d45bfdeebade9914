package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.append;
import static io.lockstep.raft.node.NodeFixture.committed;
import static io.lockstep.raft.node.NodeFixture.entries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Membership;
import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.TransferCause;
import io.lockstep.raft.bytes.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the order of inputs and effects, with a scripted core. */
class RaftNodeTest {
  private final NodeFixture node = new NodeFixture();

  @Test
  void waitingProposalsFormOneBatchInOrder() {
    node.start();
    node.propose("a");
    node.propose("b");
    node.propose("c");
    node.time.passMillis(1);
    List<Input.Propose> proposed = node.core.inputs(Input.Propose.class);
    assertEquals(1, proposed.size());
    assertEquals(
        List.of(Bytes.utf8("a"), Bytes.utf8("b"), Bytes.utf8("c")),
        proposed.getFirst().proposals().stream().map(Input.Proposal::command).toList());
  }

  /** Otherwise a lease could end before its time to live has passed. */
  @Test
  void noCommandIsStampedBeforeItWasProposed() {
    node.start();
    List<String> proposed = new ArrayList<>();
    node.core.script =
        input -> {
          if (input instanceof Input.Propose propose) {
            for (Input.Proposal proposal : propose.proposals()) {
              long proposedAt = Long.parseLong(proposal.command().utf8());
              proposed.add(proposedAt <= node.core.nowNanos ? "after" : "before");
            }
          }
          return List.of();
        };
    proposeAtEachReadingOfTheClock(10);
    node.time.passMillis(100);
    assertEquals(Collections.nCopies(11, "after"), proposed);
  }

  private void proposeAtEachReadingOfTheClock(int more) {
    node.propose(Long.toString(node.time.nanoTime()));
    if (more > 0) {
      node.time.duringNextReading(() -> {
        node.time.pause(Duration.ofMillis(5));
        proposeAtEachReadingOfTheClock(more - 1);
      });
    }
  }

  @Test
  void aResultIsReportedAfterTheStateIsPublished() {
    node.start();
    node.propose("a");
    node.propose("b");
    node.time.passMillis(1);
    List<Input.Proposal> proposals = node.core.inputs(Input.Propose.class).getFirst().proposals();
    node.trace.clear();
    node.effects(
        committed(proposals.get(0), 2),
        committed(proposals.get(1), 3),
        new Effect.Apply(entries(1, 2, 1)),
        new Effect.Apply(entries(3, 4, 1)));
    assertEquals(
        List.of(
            "Received",
            "apply 1",
            "apply 2",
            "apply 3",
            "apply 4",
            "publish",
            "answer a applied 2 c2",
            "answer b applied 3 c3",
            "Applied"),
        node.trace);
    assertEquals(List.of(new Input.Applied(4, 77)), node.core.inputs(Input.Applied.class));
    assertEquals(0, node.node.stats().proposalsInflight());
    assertEquals(4, node.node.stats().appliedEntries());
    assertEquals(1, node.node.stats().publishes());
  }

  @Test
  void appliedEntriesAreReportedAtOnceIfThereAreReads() {
    node.start();
    node.effectsNow(new Effect.Apply(entries(1, 1, 1)));
    assertEquals(0, node.core.inputs(Input.Applied.class).size(), "the next turn finds it");
    node.read("r");
    node.time.passMillis(0);
    assertEquals(1, node.core.inputs(Input.Applied.class).size());
    node.effectsNow(new Effect.Apply(entries(2, 2, 1)));
    assertEquals(2, node.core.inputs(Input.Applied.class).size());
  }

  @Test
  void messagesAreSentBeforeTheDiskHasFinished() {
    node.start();
    node.effects(
        append(1, 1, 1), new Effect.Send(NodeFixture.PEER, new Message.Heartbeat(1, 0, 0)));
    assertEquals(
        List.of("Received", "send Heartbeat", "append 1+1", "force", "LogFlushed"), node.trace);
  }

  @Test
  void eachProposalIsCompletedOnceWhenTheLeaderStepsDown() {
    node.start();
    node.propose("a");
    node.propose("b");
    node.propose("c");
    node.time.passMillis(1);
    List<Input.Proposal> proposals = node.core.inputs(Input.Propose.class).getFirst().proposals();
    NodeId other = new NodeId("n3");
    node.effects(
        new Effect.Complete(proposals.get(1).ticket(), new Outcome.NotLeader(other)),
        new Effect.Complete(proposals.get(0).ticket(), new Outcome.Unknown()),
        new Effect.Complete(proposals.get(2).ticket(), new Outcome.Overloaded()));
    node.effects(new Effect.Apply(entries(1, 9, 1)));
    assertEquals(List.of("b NotLeader[leader=n3]", "a Unknown[]", "c Overloaded[]"), node.answers);
  }

  @Test
  void waitingReadsShareATicket() {
    node.start();
    node.read("r1");
    node.read("r2");
    node.time.passMillis(1);
    node.read("r3");
    node.time.passMillis(1);
    List<Input.Read> reads = node.core.inputs(Input.Read.class);
    assertEquals(2, reads.size());
    assertEquals(3, node.node.stats().readsInflight());
    node.effects(
        new Effect.Complete(reads.get(1).ticket(), new Outcome.NotLeader(null)),
        new Effect.Complete(reads.get(0).ticket(), new Outcome.ReadAt(7)));
    assertEquals(
        List.of("r3 NotLeader[leader=null]", "r1 current 7", "r2 current 7"), node.answers);
    assertEquals(0, node.node.stats().readsInflight());
  }

  @Test
  void waitingMessagesAreProcessedBeforeATick() {
    node.start();
    List<String> order = new ArrayList<>();
    node.core.script =
        input -> {
          order.add(input.getClass().getSimpleName());
          return List.of();
        };
    node.core.ticks = order;
    node.time.pause(Duration.ofSeconds(5));
    node.node.receive(NodeFixture.PEER, new Message.Heartbeat(1, 0, 0));
    node.time.passMillis(20);
    assertEquals(List.of("Received", "Tick"), order.subList(0, 2));
  }

  @Test
  void aStoppedNodeCompletesAllRequestsAndClosesItsLog() {
    node.start();
    node.propose("a");
    node.propose("b");
    node.read("r");
    node.time.passMillis(1);
    node.effects(
        committed(node.core.inputs(Input.Propose.class).getFirst().proposals().getFirst(), 1));
    List<String> stopped = new ArrayList<>();
    node.node.stop(() -> stopped.add("stopped"));
    node.time.passMillis(100);
    node.read("late");
    node.propose("late");
    node.node.receive(NodeFixture.PEER, new Message.Heartbeat(1, 0, 0));
    int inputs = node.core.inputs.size();
    node.time.passMillis(5_000);
    assertEquals(inputs, node.core.inputs.size(), "the core gets no inputs");
    assertTrue(node.log.closed);
    assertEquals(List.of("stopped"), stopped);
    assertEquals(
        List.of(
            "a Unknown[]",
            "b Unknown[]",
            "r NotLeader[leader=null]",
            "late NotLeader[leader=null]",
            "late NotLeader[leader=null]"),
        node.answers);
    assertTrue(node.fatal.isEmpty());
  }

  @Test
  void requestsWaitUntilTheNodeHasRecovered() {
    node.start();
    NodeFixture early = new NodeFixture();
    early.startOnly();
    early.propose("a");
    early.read("r");
    assertFalse(early.started());
    early.time.passMillis(5);
    assertTrue(early.started());
    assertEquals(1, early.core.inputs(Input.Propose.class).size());
    assertEquals(1, early.core.inputs(Input.Read.class).size());
  }

  /** Otherwise the transport would refuse members that joined later. */
  @Test
  void theTransportKnowsTheMembersBeforeTheNodeHasStarted() {
    Membership named = new Membership(List.of(NodeFixture.SELF, NodeFixture.PEER));
    node.firstEffects =
        List.of(new Effect.MembershipChanged(new EntryId(1, 7), named, List.of(NodeFixture.PEER)));
    node.startOnly();
    assertEquals(List.of(), node.startCalls);
    node.time.passMillis(5);
    assertEquals(List.of("members since 7", "begun"), node.startCalls);
  }

  @Test
  void onlyTheLatestLeadershipTransferCounts() {
    node.start();
    node.node.transferLeadership(NodeFixture.PEER);
    node.node.transferLeadership(null);
    node.time.passMillis(1);
    assertEquals(
        List.of(new Input.TransferLeadership(null, TransferCause.REQUESTED)),
        node.core.inputs(Input.TransferLeadership.class));
  }

  @Test
  void commandLargerThanAnEntryIsRefusedBeforeTheCore() {
    node.start();
    node.node.propose(Bytes.wrap(new byte[Entry.PAYLOAD_BYTES_MAX + 1]), node.caller("over"));
    node.node.propose(Bytes.wrap(new byte[Entry.PAYLOAD_BYTES_MAX]), node.caller("largest"));
    node.time.passMillis(1);
    assertEquals(List.of("over TooLarge[]"), node.answers);
    assertEquals(1, node.core.inputs(Input.Propose.class).getFirst().proposals().size());
  }
}
