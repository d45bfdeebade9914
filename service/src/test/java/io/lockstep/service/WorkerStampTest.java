package io.lockstep.service;

import static io.lockstep.service.CoordinatorFixture.OTHER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.CommandTraits;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.command.RequestPriority;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.CoordinatorFixture.Answers;
import org.junit.jupiter.api.Test;

/**
 * Contract of worker ids: each comes with a wall clock time that is later than any time that an
 * earlier holder of the id has used.
 */
class WorkerStampTest {
  private final CoordinatorFixture node = new CoordinatorFixture();

  private LeaseWorkerId leaseWorkerId() {
    return new LeaseWorkerId(Bytes.utf8("pool"), 4, 15_000, 1, node.wallMillis);
  }

  private long stamp() {
    Request proposed = node.proposed.getFirst().request();
    return Math.max(proposed.wallMillis(), ((LeaseWorkerId) proposed.command()).wallMillis());
  }

  /** Another client may have used the worker id while the request waited for a leader. */
  @Test
  void stampIsTakenWhenTheRequestIsProposed() {
    node.leader = null;
    Answers answers = node.submit(leaseWorkerId(), 60_000);
    node.wallMillis += 50_000;
    node.time.advance(50_000);
    node.leader = CoordinatorFixture.SELF;
    node.time.advance(1_000);
    assertEquals(1_050_000, stamp());
    node.commit();
    assertEquals(1_050_000, ((WorkerLeased) answers.applied().result()).minTimestampMillis());
  }

  @Test
  void leaderStampsForwardedRequests() {
    Request request = new Request("t", null, leaseWorkerId());
    node.wallMillis += 7_000;
    RequestPriority priority = CommandTraits.of(request.command()).priority();
    node.arrive(OTHER, new ServiceMessage.Forward(3, 9, priority, RequestCodec.encode(request)));
    assertEquals(1_007_000, stamp());
  }

  @Test
  void clockOfTheReceivingNodeCountsIfItIsAhead() {
    LeaseWorkerId command = leaseWorkerId();
    node.wallMillis -= 7_000;
    node.submit(command, 5_000);
    assertEquals(1_000_000, stamp());
  }

  /**
   * The stamp of a holder's last command puts an upper bound on the timestamps that it has used.
   */
  @Test
  void renewalsAndRevocationsAreStamped() {
    Answers leased = node.submit(leaseWorkerId(), 5_000);
    node.commit();
    LeaseId worker = ((WorkerLeased) leased.applied().result()).lease();
    node.wallMillis = 1_004_000;
    assertEquals(1_004_000, stampOf(CoordinatorFixture.renew(worker)));
    node.wallMillis = 1_005_000;
    assertEquals(1_005_000, stampOf(new LeaseRevoke(worker)));
  }

  private long stampOf(Command command) {
    node.submit(command, 5_000);
    node.time.advance(60);
    long stamp = node.proposed.getFirst().request().wallMillis();
    node.commit();
    return stamp;
  }
}
