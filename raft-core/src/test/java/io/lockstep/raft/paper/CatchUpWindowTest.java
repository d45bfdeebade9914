package io.lockstep.raft.paper;

import static io.lockstep.raft.paper.Subject.B;
import static io.lockstep.raft.paper.Subject.C;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.Message;
import io.lockstep.raft.RaftOptions;
import io.lockstep.raft.core.RaftCore;
import org.junit.jupiter.api.Test;

/** The entries in flight to a follower that lacks committed entries. */
class CatchUpWindowTest {
  private final Subject leader = new Subject(3, RaftOptions.LAN, RaftCore::new);

  private int takeEntriesForC() {
    int entries =
        leader.sent(C, Message.Append.class).stream().mapToInt(one -> one.entries().size()).sum();
    leader.takeSent();
    return entries;
  }

  @Test
  void windowFollowsTheRateOfTheFollower() {
    leader.start();
    leader.elect();
    leader.matchAll(B, C);
    leader.takeSent();
    for (int i = 0; i < 20; i++) {
      leader.propose("x".repeat(300_000));
      leader.matchAll(B);
    }
    assertEquals(2, takeEntriesForC());

    leader.receive(C, Subject.appended(1, 3));
    assertEquals(4, takeEntriesForC(), "a quick follower gets more");

    leader.pause(600);
    leader.receive(C, Subject.appended(1, 4));
    assertEquals(0, takeEntriesForC(), "a slow follower gets less");
  }
}
