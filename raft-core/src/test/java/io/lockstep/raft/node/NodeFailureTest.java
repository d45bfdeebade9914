package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.append;
import static io.lockstep.raft.node.NodeFixture.committed;
import static io.lockstep.raft.node.NodeFixture.entries;
import static io.lockstep.raft.node.NodeFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Entry;
import io.lockstep.raft.Input;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Outcome;
import io.lockstep.raft.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests failures that end a node, and the outcomes of its open requests. */
class NodeFailureTest {
  private final NodeFixture node = new NodeFixture();

  @Test
  void aGapInAppliedEntriesEndsTheNode() {
    node.start();
    node.effects(new Effect.Apply(List.of(entry(2, 1))));
    assertEquals(1, node.fatal.size(), node.fatal.toString());
    assertEquals(List.of(), node.core.inputs(Input.Applied.class));
  }

  @Test
  void aProposalCompletedTwiceEndsTheNode() {
    node.start();
    node.propose("a");
    node.time.passMillis(1);
    long ticket = node.core.inputs(Input.Propose.class).getFirst().proposals().getFirst().ticket();
    Effect complete = new Effect.Complete(ticket, new Outcome.Unknown());
    node.effects(complete, complete);
    assertEquals(List.of("a Unknown[]"), node.answers);
    assertEquals(1, node.fatal.size());
  }

  @Test
  void aCompletionThatThrowsEndsTheNodeAndOtherProposalsAreUnknown() {
    node.start();
    node.node.propose(Bytes.utf8("bad"), new Throwing());
    node.propose("b");
    node.propose("c");
    node.time.passMillis(1);
    List<Input.Proposal> proposals = node.core.inputs(Input.Propose.class).getFirst().proposals();
    node.effects(
        committed(proposals.get(0), 1),
        committed(proposals.get(1), 2),
        committed(proposals.get(2), 3),
        new Effect.Apply(entries(1, 2, 1)));
    assertEquals(List.of("applier: thrown by a caller"), node.fatal);
    assertEquals(List.of("b Unknown[]", "c Unknown[]"), node.answers.stream().sorted().toList());
    assertEquals(List.of(), node.core.inputs(Input.Applied.class));
  }

  private static final class Throwing implements ProposalCompletion<String> {
    @Override
    public void applied(long index, String result, Timing timing) {
      throw new IllegalStateException("thrown by a caller");
    }

    @Override
    public void failed(Outcome outcome) {
      throw new AssertionError("answered a second time");
    }
  }

  @Test
  void aStateMachineThatThrowsEndsTheNodeAndNoResultIsReported() {
    node.stateMachine = new FailingAt(2);
    node.start();
    node.propose("a");
    node.propose("b");
    node.propose("c");
    node.time.passMillis(1);
    List<Input.Proposal> proposals = node.core.inputs(Input.Propose.class).getFirst().proposals();
    node.effects(
        committed(proposals.get(0), 1),
        committed(proposals.get(1), 2),
        committed(proposals.get(2), 3),
        new Effect.Apply(entries(1, 3, 1)));
    assertEquals(1, node.fatal.size());
    assertEquals(List.of("a Unknown[]", "b Unknown[]", "c Unknown[]"), node.answers);
  }

  private static final class FailingAt extends Forgetful {
    private final long index;

    FailingAt(long index) {
      this.index = index;
    }

    @Override
    public String apply(Entry entry) {
      Invariant.check(entry.index() != index, "a bug");
      return "";
    }
  }

  @Test
  void afterADiskFailureEntriesBeingAppliedAreNotAcknowledged() {
    node.options = NodeFixture.smallQueues();
    node.start();
    node.node.propose(Bytes.utf8("a"), new BreakingTheDisk());
    for (String name : List.of("b", "c", "d", "e", "f", "g")) {
      node.propose(name);
    }
    node.time.passMillis(1);
    List<Effect> effects = new ArrayList<>();
    for (Input.Proposal proposal : node.core.inputs(Input.Propose.class).getFirst().proposals()) {
      effects.add(committed(proposal, effects.size() / 2 + 1));
      effects.add(new Effect.Apply(entries(effects.size() / 2 + 1, effects.size() / 2 + 1, 1)));
    }
    node.effects(effects.toArray(Effect[]::new));
    assertEquals(List.of("log writer: EIO"), node.fatal);
    assertEquals("a applied 1", node.answers.getFirst());
    assertEquals(
        List.of("b", "c", "d", "e", "f", "g"),
        node.answers.stream()
            .filter(answer -> answer.endsWith(" Unknown[]"))
            .map(answer -> answer.substring(0, 1))
            .sorted()
            .toList());
    assertEquals(7, node.answers.size());
    assertFalse(node.trace.contains("apply 5"), "the next batch is not begun");
    assertEquals(0, node.node.stats().proposalsInflight());
  }

  @Test
  void afterAFailureEntriesWaitingForTheApplierAreNotAcknowledged() {
    node.start();
    node.propose("a");
    node.time.passMillis(1);
    Input.Proposal a = node.core.inputs(Input.Propose.class).getFirst().proposals().getFirst();
    Effect again = new Effect.Complete(a.ticket(), new Outcome.Unknown());
    node.effects(committed(a, 1), new Effect.Apply(entries(1, 1, 1)), again);
    assertEquals(1, node.fatal.size());
    assertEquals(List.of("a Unknown[]"), node.answers);
    assertFalse(node.trace.contains("apply 1"));
  }

  private final class BreakingTheDisk implements ProposalCompletion<String> {
    @Override
    public void applied(long index, String result, Timing timing) {
      node.answers.add("a applied " + index);
      node.log.failForce = new IOException("EIO");
      // The apply thread holds its wake-ups back while it answers, so other loops need another.
      CompletableFuture.runAsync(
              () -> {
                node.effectsNow(append(1, 1, 1));
                node.time.passMillis(2);
              })
          .join();
    }

    @Override
    public void failed(Outcome outcome) {
      node.answers.add("a answered twice");
    }
  }

  @Test
  void aReadCompletedAsUnknownEndsTheNode() {
    node.start();
    node.read("r");
    node.time.passMillis(1);
    long ticket = node.core.inputs(Input.Read.class).getFirst().ticket();
    node.effects(new Effect.Complete(ticket, new Outcome.Unknown()));
    assertEquals(1, node.fatal.size());
  }
}
