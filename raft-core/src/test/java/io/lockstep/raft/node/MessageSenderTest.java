package io.lockstep.raft.node;

import static io.lockstep.raft.node.NodeFixture.PEER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a follower gets the commit index. */
class MessageSenderTest {
  private static final long TERM = 1;
  private static final Duration HOLD = Duration.ofNanos(MessageSender.HOLD_NANOS);
  private static final Message FIRST = new Message.Committed(TERM, 1);
  private static final Message SECOND = new Message.Committed(TERM, 2);

  private final VirtualTime time = new VirtualTime();
  private final Loop loop = time.loop(Duration.ZERO);
  private final List<Message> sent = new ArrayList<>();
  private final MessageSender sender =
      new MessageSender((_, message) -> sent.add(message), time, this::turnAfter);

  @Test
  void followerThatIsNotQuietGetsEachCommitAtOnce() {
    send(FIRST, SECOND);
    assertEquals(List.of(FIRST, SECOND), sent);
  }

  @Test
  void quietFollowerGetsARareCommitAtOnce() {
    sender.setQuiet(PEER, true);
    send(FIRST);
    time.pass(HOLD);
    send(SECOND);
    assertEquals(List.of(FIRST, SECOND), sent);
  }

  @Test
  void appendReplacesAFrequentCommit() {
    holdSecond();
    Message append = new Message.Append(TERM, new EntryId(TERM, 2), List.of(), 2, 0);
    send(append);
    time.pass(HOLD);
    assertEquals(List.of(FIRST, append), sent);
  }

  @Test
  void lastCommitOfABurstIsSentByATimer() {
    holdSecond();
    time.pass(HOLD);
    assertEquals(List.of(FIRST, SECOND), sent);
  }

  @Test
  void commitPrecedesTheReplyToARead() {
    holdSecond();
    Message reply = new Message.ReadIndexReply(TERM, 1, 1, 2, 2, 0);
    send(reply);
    assertEquals(List.of(FIRST, SECOND, reply), sent);
  }

  @Test
  void followerGetsTheHeldCommitWhenItIsNoLongerQuiet() {
    holdSecond();
    sender.setQuiet(PEER, false);
    assertEquals(List.of(FIRST, SECOND), sent);
  }

  @Test
  void quietTimeEndsUnlessItIsRepeated() {
    sender.setQuiet(PEER, true);
    time.pass(Duration.ofNanos(MessageSender.QUIET_NANOS));
    send(FIRST, SECOND);
    assertEquals(List.of(FIRST, SECOND), sent);
  }

  private void holdSecond() {
    sender.setQuiet(PEER, true);
    send(FIRST, SECOND);
    assertEquals(List.of(FIRST), sent);
  }

  private void send(Message... messages) {
    for (Message message : messages) {
      sender.send(PEER, message);
      sender.sendDue();
    }
  }

  private void turnAfter(long nanos) {
    loop.executeAfter(nanos, sender::sendDue);
  }
}
