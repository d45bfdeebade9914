package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.append;
import static io.lockstep.raft.node.NodeFixture.committed;
import static io.lockstep.raft.node.NodeFixture.entries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.Effect;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.testing.RecordCopy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limits of the queues of a node. */
class QueueBoundsTest {
  private final NodeFixture node = new NodeFixture();

  @Test
  void drainedQueuesAcceptNewWork() {
    node.options = NodeFixture.smallQueues();
    node.start();
    for (int i = 0; i < 20; i++) {
      node.propose("x".repeat(600));
      node.node.receive(
          NodeFixture.PEER, new Message.Append(1, EntryId.NONE, entries(1, 15, 1), 0, 0));
      node.time.passMillis(3);
    }
    assertEquals(List.of(), node.answers);
    assertEquals(0, node.node.stats().messagesDropped());
    assertEquals(20, proposed());
    assertEquals(20, node.core.inputs(Input.Received.class).size());
  }

  @Test
  void messagesBeyondTheByteLimitAreDropped() {
    node.options = NodeFixture.smallQueues();
    node.start();
    for (int i = 0; i < 3; i++) {
      node.node.receive(
          NodeFixture.PEER, new Message.Append(1, EntryId.NONE, entries(1, 15, 1), 0, 0));
    }
    node.node.receive(NodeFixture.PEER, new Message.Heartbeat(1, 0, 0));
    node.time.passMillis(1);
    assertEquals(2, node.core.inputs(Input.Received.class).size(), "an append, the heartbeat");
    assertEquals(2, node.node.stats().messagesDropped());
  }

  @Test
  void readsBeyondTheLimitAreRefused() {
    node.options = NodeFixture.smallQueues();
    node.start();
    for (int i = 0; i < 6; i++) {
      node.read("r" + i);
    }
    assertEquals(List.of("r5 Overloaded[]"), node.answers);
    node.time.passMillis(1);
    node.read("r6");
    assertEquals(2, node.node.stats().readsRefused(), "reads count until they are completed");
    node.effects(new Effect.Complete(ticketOfRead(), new Outcome.ReadAt(1)));
    node.read("r7");
    assertEquals(2, node.node.stats().readsRefused());
  }

  private long ticketOfRead() {
    return node.core.inputs(Input.Read.class).getLast().ticket();
  }

  @Test
  void proposalsBeyondTheCountLimitAreRefused() {
    node.options = NodeFixture.smallQueues();
    node.start();
    for (int i = 0; i < 9; i++) {
      node.propose("p" + i);
    }
    assertEquals(List.of("p8 Overloaded[]"), node.answers);
    node.time.passMillis(1);
    assertEquals(8, node.core.inputs(Input.Propose.class).getFirst().proposals().size());
    assertEquals(1, node.node.stats().proposalsRefused());
    assertEquals(0, node.node.stats().proposalsQueued());
  }

  @Test
  void proposalsBeyondTheByteLimitAreRefused() {
    node.options = NodeFixture.smallQueues();
    node.start();
    node.propose("x".repeat(600));
    node.propose("y".repeat(600));
    node.propose("z".repeat(400));
    assertEquals(List.of("y".repeat(600) + " Overloaded[]"), node.answers);
  }

  @Test
  void aLeaderThatDoesNotCommitRefusesNewProposals() {
    node.raftOptions = inflightMax(3);
    node.start();
    node.core.role = RoleName.LEADER;
    node.time.passMillis(20);
    for (int i = 0; i < 5; i++) {
      node.propose("p" + i);
    }
    node.time.passMillis(400);
    assertEquals(3, proposed());
    assertEquals(2, node.node.stats().proposalsQueued());
    assertEquals(List.of(), node.answers);

    node.time.passMillis(101);
    node.propose("late");
    assertEquals(List.of("late Overloaded[]"), node.answers);

    List<Input.Proposal> proposals = node.core.inputs(Input.Propose.class).getFirst().proposals();
    node.effects(committed(proposals.get(0), 1), new Effect.Apply(entries(1, 1, 1)));
    assertEquals(4, proposed(), "one was applied, one is taken");
    assertEquals("p0 applied 1 c1", node.answers.getLast());
  }

  @Test
  void aFollowerTakesAllProposalsToRefuseThem() {
    node.raftOptions = inflightMax(3);
    node.start();
    for (int i = 0; i < 5; i++) {
      node.propose("p" + i);
    }
    node.time.passMillis(20);
    assertEquals(5, proposed());
  }

  private long proposed() {
    return node.core.inputs(Input.Propose.class).stream()
        .mapToLong(batch -> batch.proposals().size())
        .sum();
  }

  private static RaftOptions inflightMax(int proposals) {
    return RecordCopy.of(RaftOptions.LAN)
        .with(RaftOptions::inflightMessagesMax, 64)
        .with(RaftOptions::requestsInflightMax, proposals)
        .build();
  }

  @Test
  void messagesBeyondTheCountLimitAreDropped() {
    node.options = NodeFixture.smallQueues();
    node.start();
    for (int i = 0; i < 10; i++) {
      node.node.receive(NodeFixture.PEER, new Message.HeartbeatReply(1, i));
    }
    node.time.passMillis(1);
    assertEquals(6, node.core.inputs(Input.Received.class).size());
    assertEquals(4, node.node.stats().messagesDropped());
  }

  @Test
  void aNodeWhoseLogIsBehindDropsEntriesButNotHeartbeats() {
    node.options = NodeFixture.smallQueues();
    node.log.capacity = 0;
    node.start();
    node.core.role = RoleName.LEADER;
    node.effects(append(1, 7, 1));
    assertTrue(node.node.stats().logBytesPending() > 300);
    int before = node.core.inputs.size();
    node.node.receive(
        NodeFixture.PEER, new Message.Append(1, EntryId.NONE, entries(1, 1, 1), 0, 0));
    node.node.receive(NodeFixture.PEER, new Message.Heartbeat(1, 0, 0));
    node.propose("a");
    node.time.passMillis(20);
    assertEquals(before + 1, node.core.inputs.size(), node.trace.toString());
    assertEquals(1, node.node.stats().messagesDropped());

    node.log.capacity = 100;
    node.time.passMillis(1_001);
    assertEquals(1, node.core.inputs(Input.Propose.class).size(), "it waited");
  }

  @Test
  void manyCommittedEntriesArePublishedInSeveralBatches() {
    node.options = NodeFixture.smallQueues();
    node.start();
    List<Effect> batches = new ArrayList<>();
    for (int i = 1; i <= 10; i++) {
      batches.add(new Effect.Apply(entries(i, i, 1)));
    }
    node.effects(batches.toArray(Effect[]::new));
    assertEquals(3, node.node.stats().publishes(), "four, four and two entries");
    assertEquals(
        List.of(4L, 8L, 10L),
        node.core.inputs(Input.Applied.class).stream().map(Input.Applied::index).toList());
  }
}
