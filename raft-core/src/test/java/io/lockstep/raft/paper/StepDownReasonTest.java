package io.lockstep.raft.paper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.Effect;
import io.lockstep.raft.Input;
import io.lockstep.raft.Message;
import io.lockstep.raft.TransferCause;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader that steps down says why. The transcripts show a lost majority and a removal. */
class StepDownReasonTest {
  private final Subject leader = Subject.leader(3, 1);

  private static List<String> reasons(List<Effect> effects) {
    return effects.stream()
        .filter(Effect.SteppedDown.class::isInstance)
        .map(effect -> ((Effect.SteppedDown) effect).reason())
        .toList();
  }

  private List<String> targetCampaigns() {
    return reasons(leader.receive(Subject.B, new Message.Vote(2, leader.status().lastLog(), true)));
  }

  @Test
  void transferNamesItsTargetAndCause() {
    leader.matchAll(Subject.B);
    leader.step(new Input.TransferLeadership(null, TransferCause.DISK_FULL));
    assertEquals(
        List.of("transferred leadership to b because this node's disk is full"), targetCampaigns());
  }

  @Test
  void transferAfterAPauseNamesThePause() {
    leader.pause(5_000);
    leader.matchAll(Subject.B);
    leader.tick();
    assertEquals(
        List.of("transferred leadership to b because " + TransferCause.PAUSED.text()),
        targetCampaigns());
  }

  @Test
  void laterTermAfterAPauseNamesBoth() {
    leader.pause(5_000);
    assertEquals(
        List.of("b is in the later term 4, after " + TransferCause.PAUSED.text()),
        reasons(leader.receive(Subject.B, Subject.heartbeat(4))));
  }

  @Test
  void snapshotOfALaterTermNamesItsSender() {
    assertEquals(
        List.of("c is in the later term 3"),
        reasons(leader.receiveSnapshot(Subject.C, 3, Subject.id(3, 9))));
  }

  @Test
  void stalledDiskIsNamed() {
    leader.slowDisk().propose("x");
    List<Effect> effects = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      leader.pause(100);
      leader.matchAll(Subject.B, Subject.C);
      effects.addAll(leader.step(new Input.Tick()));
    }
    assertEquals(
        List.of("this node's disk has completed no write for more than 1000 ms"), reasons(effects));
  }
}
