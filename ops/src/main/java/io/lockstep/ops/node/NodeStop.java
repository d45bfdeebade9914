package io.lockstep.ops.node;

import io.lockstep.frontend.port.HttpService;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.node.NodeClock;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of a stop. They share one deadline, so that the process ends before its supervisor
 * kills it, even if every step hangs. The thread that stops the node owns it.
 */
final class NodeStop {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStop.class);
  private static final long POLL_MILLIS = 2;

  /** A shorter timeout would leave no time for an orderly stop. */
  private static final long TIMEOUT_MILLIS_MIN = 2_000;

  /** A loop notices the end of the hand-over a little late. */
  private static final long HAND_OVER_SLACK_MILLIS = 100;

  /** The longest wait of each step, and the time that it leaves to later steps and the JVM. */
  enum Step {
    ASSEMBLY(Long.MAX_VALUE, 2_000),
    TRANSFER(1_500, 1_500),
    HAND_OVER(Long.MAX_VALUE, 2_000),
    REQUESTS(2_500, 900),
    LOG_FILES(1_500, 700),
    PEERS(1_500, 600),
    AUDIT(500, 500),
    OUTPUT(1_000, 400);

    private final long millisMax;
    private final long leavesMillis;

    Step(long millisMax, long leavesMillis) {
      this.millisMax = millisMax;
      this.leavesMillis = leavesMillis;
    }
  }

  /** What a stop asks of a node. No method blocks. */
  interface Parts {
    RaftStatus status();

    void transferLeadership();

    Future<?> handOverClients(long millisMax);

    Future<?> closeClients(long announceMillisMax);

    Future<?> closeLog();

    Future<?> closePeers();
  }

  /** Blocks the calling thread. */
  interface Pause {
    void millis(long millis) throws InterruptedException;
  }

  private final NodeClock clock;
  private final Pause pause;
  private final long deadlineNanos;

  /** The timeout counts from this call. */
  NodeStop(long timeoutMillis, NodeClock clock, Pause pause) {
    this.clock = clock;
    this.pause = pause;
    this.deadlineNanos =
        clock.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(Math.max(TIMEOUT_MILLIS_MIN, timeoutMillis));
  }

  /** How long a step that begins now may take. */
  long millisFor(Step step) {
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clock.nanoTime());
    return Math.clamp(left - step.leavesMillis, 0, step.millisMax);
  }

  /** Transfers leadership, ends the connections of clients, and closes the log and the links. */
  void run(Parts node) throws InterruptedException {
    transferLeadership(node);
    boolean follows = !node.status().isLeader();
    long handOver = millisFor(Step.HAND_OVER);
    await(node.handOverClients(handOver), handOver + HAND_OVER_SLACK_MILLIS, "client connections");
    if (follows) {
      transferLeadership(node); // It may have become the leader in those seconds.
    }
    long requests = millisFor(Step.REQUESTS);
    // A client that ignores the announcement must not take the time of the open requests.
    long announce = Math.clamp(requests / 2, 1, HttpService.ANNOUNCE_MILLIS_MAX);
    await(node.closeClients(announce), requests, "open requests");
    if (!await(node.closeLog()::isComplete, millisFor(Step.LOG_FILES))) {
      LOG.warn("the log was not closed in time; acknowledged writes are safe");
    }
    await(node.closePeers(), millisFor(Step.PEERS), "peer connections");
  }

  private void transferLeadership(Parts node) throws InterruptedException {
    RaftStatus before = node.status();
    NodeId self = before.self();
    if (!before.isLeader() || before.membership().isLone(self)) {
      return;
    }
    node.transferLeadership();
    // A leader without a majority also steps down, so only a successor proves the transfer.
    BooleanSupplier hasSuccessor =
        () -> {
          NodeId leader = node.status().leader();
          return leader != null && !leader.equals(self);
        };
    if (await(hasSuccessor, millisFor(Step.TRANSFER))) {
      LOG.info("{} has transferred leadership", self);
    } else {
      LOG.warn("{} could not transfer leadership: no other voter was ready in time", self);
    }
  }

  private void await(Future<?> closing, long millisMax, String what) throws InterruptedException {
    if (!await(closing::isComplete, millisMax) || closing.failed()) {
      LOG.warn("{} were not closed in time", what);
    }
  }

  private boolean await(BooleanSupplier isDone, long millisMax) throws InterruptedException {
    long began = clock.nanoTime();
    while (!isDone.getAsBoolean()) {
      if (TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - began) >= millisMax) {
        return false;
      }
      pause.millis(POLL_MILLIS);
    }
    return true;
  }
}
