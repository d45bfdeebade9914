package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lockstep.ops.node.NodeStop.Step;
import io.lockstep.raft.EntryId;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.RaftStatus;
import io.lockstep.raft.RaftStatus.RoleName;
import io.lockstep.raft.StateAgreement;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Stops a node whose parts the test controls, on a simulated clock. */
class NodeStopTest {
  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(NodeStop.class);
  private static final NodeId SELF = new NodeId("stopping");
  private static final NodeId OTHER = new NodeId("other");

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final List<String> steps = new ArrayList<>();
  private final List<Long> begunMillis = new ArrayList<>();
  private long millis;
  private long handOverMillis;
  private long announceMillis;
  private boolean hangs;

  /** The known leader at each time; null for none. */
  private LongFunction<NodeId> leader = _ -> SELF;

  @BeforeEach
  void listen() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    LOGGER.setLevel(Level.INFO);
    LOGGER.addAppender(log);
  }

  @AfterEach
  void detach() {
    LOGGER.detachAppender(log);
    LOGGER.setLevel(null);
  }

  @ParameterizedTest
  @ValueSource(longs = {2_000, 3_000, 5_000, 10_000, 15_000, 60_000})
  void stopEndsInTimeAndOmitsNoStepEvenIfEveryStepHangs(long timeoutMillis) throws Exception {
    hangs = true;
    leader = now -> now > 100 && !steps.contains("hand over") ? null : SELF;
    stop(timeoutMillis);

    assertTrue(millis <= timeoutMillis - 390, millis + " ms leave the JVM no time to exit");
    assertEquals(List.of("transfer", "hand over", "transfer", "clients", "log", "peers"), steps);
    long forRequests = begunMillis.get(4) - begunMillis.get(3) - announceMillis;
    assertTrue(forRequests >= 250, forRequests + " ms for requests beside a silent client");
    assertTrue(begunMillis.get(5) - begunMillis.get(4) >= 190, "the log has time to close");
  }

  @Test
  void handOverEndsTwoSecondsBeforeTheTimeoutAlsoAfterASlowTransfer() throws Exception {
    leader = now -> now < 1_000 ? SELF : OTHER;
    stop(10_000);
    assertEquals(7_000, handOverMillis);
  }

  @Test
  void timeoutOfZeroStillTransfersLeadership() throws Exception {
    leader = now -> now < 50 ? SELF : now < 60 ? null : OTHER;
    stop(0);
    assertEquals(List.of("stopping has transferred leadership"), ownLines());
    assertEquals(0, handOverMillis);
    assertEquals(60, millis, "steps that are complete take no time");
  }

  @Test
  void stepDownWithoutASuccessorIsNoTransfer() throws Exception {
    leader = now -> now < 1_000 ? SELF : null;
    stop(10_000);
    assertEquals(
        List.of("stopping could not transfer leadership: no other voter was ready in time"),
        ownLines());
  }

  private List<String> ownLines() {
    return log.list.stream()
        .filter(line -> line.getThreadName().equals(Thread.currentThread().getName()))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  /** The clock overflows after a second. The audit log and the output hang as the node does. */
  private void stop(long timeoutMillis) throws InterruptedException {
    NodeStop stop =
        new NodeStop(
            timeoutMillis,
            () -> Long.MAX_VALUE + TimeUnit.MILLISECONDS.toNanos(millis - 1_000),
            pause -> millis += pause);
    stop.run(new Node());
    if (hangs) {
      millis += stop.millisFor(Step.AUDIT);
      millis += stop.millisFor(Step.OUTPUT);
    }
  }

  private Future<?> begin(String step) {
    steps.add(step);
    begunMillis.add(millis);
    return hangs ? Promise.promise().future() : Future.succeededFuture();
  }

  private final class Node implements NodeStop.Parts {
    @Override
    public RaftStatus status() {
      NodeId known = leader.apply(millis);
      return new RaftStatus(
          SELF,
          SELF.equals(known) ? RoleName.LEADER : RoleName.FOLLOWER,
          /* term= */ 1,
          known,
          /* firstIndex= */ 1,
          EntryId.NONE,
          /* flushedIndex= */ 0,
          /* commitIndex= */ 0,
          /* appliedIndex= */ 0,
          /* clusterTimeMillis= */ 0,
          /* leaderChanges= */ 0,
          /* firstIndexOfTerm= */ 0,
          /* readRounds= */ 0,
          /* leaseReads= */ 0,
          /* proposalsInflight= */ 0,
          RaftStatus.NEVER,
          /* confirmedClusterTimeMillis= */ 0,
          new Membership(List.of(OTHER, SELF)),
          /* repairing= */ false,
          StateAgreement.UNCOMPARED);
    }

    @Override
    public void transferLeadership() {
      var _ = begin("transfer");
    }

    @Override
    public Future<?> handOverClients(long millisMax) {
      handOverMillis = millisMax;
      return begin("hand over");
    }

    @Override
    public Future<?> closeClients(long announceMillisMax) {
      announceMillis = announceMillisMax;
      return begin("clients");
    }

    @Override
    public Future<?> closeLog() {
      return begin("log");
    }

    @Override
    public Future<?> closePeers() {
      return begin("peers");
    }
  }
}
