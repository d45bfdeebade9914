package io.lockstep.ops.node;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RecoveryStatus;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Tells systemd the state of the node, and the end of its start. The start also ends if the node
 * can only wait for other members, because a script may start their hosts after this one.
 */
final class ServiceStatus {
  /** Members that run have connected and elected a leader by then. */
  private static final int WAITING_SECONDS = 10;

  /** With a majority, only slow disks or a damaged log can delay an election for so long. */
  private static final int ELECTION_SECONDS = 60;

  private static final int NEVER = Integer.MAX_VALUE;

  /** The start ends when the state has lasted for {@code seconds}. */
  private record State(String text, int seconds) {}

  private volatile @Nullable RunningNode node;
  private volatile boolean isNew;
  private volatile boolean ready;

  /** Reports on a thread of its own, if systemd has named a socket. */
  void report(@Nullable String socket) {
    if (socket != null && !socket.isEmpty()) {
      Thread.ofPlatform().name("systemd").daemon().start(() -> run(new NotifySocket(socket)));
    }
  }

  /** A new node needs the others before it can start its parts. */
  void awaitsCluster(boolean waits) {
    isNew = waits;
  }

  void assembled(RunningNode parts) {
    node = parts;
  }

  void ready() {
    ready = true;
  }

  private void run(NotifySocket socket) {
    State state = state();
    long since = System.nanoTime();
    String sent = "";
    while (true) {
      State next = state();
      since = next.equals(state) ? since : System.nanoTime();
      state = next;
      boolean ends = System.nanoTime() - since >= TimeUnit.SECONDS.toNanos(state.seconds());
      String message = "STATUS=" + state.text() + (ends ? "\nREADY=1" : "");
      sent = !message.equals(sent) && socket.send(message) ? message : sent;
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ends ? 1_000 : 100));
    }
  }

  private State state() {
    RunningNode parts = node;
    if (parts == null) {
      return isNew
          ? new State("new, waiting for the other members", WAITING_SECONDS)
          : new State("reading its data", NEVER);
    }
    RaftStatus status = parts.raft().status();
    if (parts.raft().recovery() == RecoveryStatus.REPLAYING) {
      return new State("replaying its log", NEVER);
    } else if (parts.transport().isReplaced()) {
      return new State(
          "idle, because a restore or a recovery has replaced its cluster", WAITING_SECONDS);
    } else if (status.leader() != null
        && EnumSet.of(RecoveryStatus.SETTING_UP, RecoveryStatus.MIGRATING)
            .contains(parts.coordinator().recovery())) {
      return new State("waiting for the leader to raise the level", WAITING_SECONDS);
    } else if (status.leader() != null) {
      String role = status.isLeader() ? "the leader" : "a follower of " + status.leader();
      return ready
          ? new State("serving as " + role, 0)
          : new State("catching up as " + role, NEVER);
    }
    List<NodeId> voters = status.membership().voters();
    long reached =
        voters.stream()
            .filter(id -> id.equals(status.self()) || parts.transport().connected(id))
            .count();
    return 2 * reached > voters.size()
        ? new State("electing a leader", ELECTION_SECONDS)
        : new State("waiting for a majority of the members", WAITING_SECONDS);
  }
}
