package io.lockstep.raft.node;

import io.lockstep.raft.Message;
import io.lockstep.raft.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of the core. While commits are frequent, it holds back the {@link
 * Message.Committed} for a quiet follower, because the next {@link Message.Append} has the commit
 * index too. To the protocol, that is a late or lost message. Owned by the raft loop.
 */
final class MessageSender {
  /** The longest delay of a commit index. Commits at shorter intervals count as frequent. */
  static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

  /** A follower must repeat that it is quiet, because the message that ends this can be lost. */
  static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BiConsumer<NodeId, Message> transport;
  private final NodeClock clock;
  private final LongConsumer wakeUpAfter;
  private final Map<NodeId, QuietFollower> quiet = new TreeMap<>();

  /** When the last timer fires; null before the first. */
  private @Nullable Long timerNanos;

  private static final class QuietFollower {
    long quietUntilNanos;

    /** A commit before this time follows the previous one closely. */
    long frequentUntilNanos;

    Message.@Nullable Committed held;
    long sendAtNanos;

    QuietFollower(long nowNanos) {
      frequentUntilNanos = nowNanos;
    }
  }

  /**
   * Creates a sender that holds back nothing.
   *
   * @param wakeUpAfter starts a turn of the raft loop after the given nanoseconds
   */
  MessageSender(BiConsumer<NodeId, Message> transport, NodeClock clock, LongConsumer wakeUpAfter) {
    this.transport = transport;
    this.clock = clock;
    this.wakeUpAfter = wakeUpAfter;
  }

  /** See {@link RaftHandle#setFollowerQuiet}. */
  void setQuiet(NodeId id, boolean isQuiet) {
    if (isQuiet) {
      long now = clock.nanoTime();
      quiet.computeIfAbsent(id, _ -> new QuietFollower(now)).quietUntilNanos = now + QUIET_NANOS;
    } else {
      QuietFollower follower = quiet.remove(id);
      if (follower != null) {
        sendHeld(id, follower);
      }
    }
  }

  void send(NodeId to, Message message) {
    QuietFollower follower = quiet.get(to);
    if (follower != null) {
      if (message instanceof Message.Committed committed && holds(follower, committed)) {
        return;
      }
      if (message instanceof Message.Append) {
        follower.held = null;
      }
      // The reply to a read, for example, is of no use before the commit index.
      sendHeld(to, follower);
    }
    transport.accept(to, message);
  }

  private boolean holds(QuietFollower follower, Message.Committed committed) {
    long now = clock.nanoTime();
    boolean isFrequent = now - follower.frequentUntilNanos < 0;
    follower.frequentUntilNanos = now + HOLD_NANOS;
    if (isFrequent) {
      if (follower.held == null) {
        follower.sendAtNanos = now + HOLD_NANOS;
      }
      follower.held = committed;
    }
    return isFrequent;
  }

  /**
   * Sends the held messages that are due, and sets a timer for the others. Call after each turn.
   */
  void sendDue() {
    if (quiet.isEmpty()) {
      return;
    }
    long now = clock.nanoTime();
    quiet.forEach((id, follower) -> {
      if (now - follower.sendAtNanos >= 0) {
        sendHeld(id, follower);
      }
    });
    quiet.values().removeIf(one -> one.held == null && now - one.quietUntilNanos >= 0);
    if (timerNanos == null || now - timerNanos >= 0) {
      setTimer(now);
    }
  }

  private void setTimer(long nowNanos) {
    long nanosMin = Long.MAX_VALUE;
    for (QuietFollower follower : quiet.values()) {
      if (follower.held != null) {
        nanosMin = Math.min(nanosMin, follower.sendAtNanos - nowNanos);
      }
    }
    if (nanosMin != Long.MAX_VALUE) {
      timerNanos = nowNanos + nanosMin;
      wakeUpAfter.accept(nanosMin);
    }
  }

  private void sendHeld(NodeId to, QuietFollower follower) {
    Message held = follower.held;
    if (held != null) {
      follower.held = null;
      transport.accept(to, held);
    }
  }
}
