package io.lockstep.zookeeper.sim;

import io.lockstep.raft.sim.PlantedBug;
import io.lockstep.zookeeper.session.SessionRules;
import io.lockstep.zookeeper.session.Wire;
import io.lockstep.zookeeper.wire.Replies;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Planted bugs of a connection. Each replaces its rules, or the reader of its socket. */
enum ZooKeeperBug implements PlantedBug {
  /** A node answers pings without a committed renewal, as a follower of ZooKeeper does. */
  PING_ANSWERED_WITHOUT_RENEWAL(2, Property.EPHEMERALS),
  /** A node writes to the socket however little time the session has left. */
  WRITES_WITHOUT_RULE_3(17, Property.EPHEMERALS),
  /** The event of a client's own write follows the reply. */
  EVENT_FOLLOWS_ITS_WRITE(1, Property.EVENT_PRECEDES),
  /** A node answers a write before it has applied the entry and found the watches. */
  REPLY_OVERTAKES_EVENTS(2, Property.EVENT_PRECEDES),
  /** Events do not wait for the replies with earlier revisions. */
  EVENTS_NEVER_WAIT(2, Property.REPLIES);

  private final long seed;
  private final Property property;

  ZooKeeperBug(long seed, Property property) {
    this.seed = seed;
    this.property = property;
  }

  @Override
  public long seed() {
    return seed;
  }

  @Override
  public List<String> breaks() {
    return List.of(property.text);
  }

  static SessionRules rules(@Nullable ZooKeeperBug bug) {
    return switch (bug) {
      case null -> SessionRules.CORRECT;
      case PING_ANSWERED_WITHOUT_RENEWAL ->
          new SessionRules() {
            @Override
            public long nanosLeftToClose(long timeoutNanos) {
              return 0;
            }
          };
      case WRITES_WITHOUT_RULE_3 ->
          new SessionRules() {
            @Override
            public long nanosLeftToWrite(long timeoutNanos, long marginNanos) {
              return 0;
            }
          };
      case EVENT_FOLLOWS_ITS_WRITE ->
          new SessionRules() {
            @Override
            public boolean eventPrecedes(long eventRevision, long replyRevision) {
              return eventRevision < replyRevision;
            }
          };
      case REPLY_OVERTAKES_EVENTS ->
          new SessionRules() {
            @Override
            public boolean replyAwaitsEvents(boolean hasWatches) {
              return false;
            }
          };
      case EVENTS_NEVER_WAIT ->
          new SessionRules() {
            @Override
            public boolean eventPrecedes(long eventRevision, long replyRevision) {
              return true;
            }
          };
    };
  }

  /** Returns the receiver of the frames that a socket reads. */
  static Consumer<byte[]> reader(@Nullable ZooKeeperBug bug, Wire wire, Consumer<byte[]> real) {
    if (bug != PING_ANSWERED_WITHOUT_RENEWAL) {
      return real;
    }
    return frame -> {
      if (Arrays.equals(frame, Frames.ping()) && !wire.isFull()) {
        wire.write(Replies.ping(0).getFirst().toArray());
      }
      real.accept(frame);
    };
  }
}
