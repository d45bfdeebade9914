package io.lockstep.kv;

import static io.lockstep.kv.TestMachine.SERVER;
import static io.lockstep.kv.TestMachine.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LockAcquire;
import io.lockstep.kv.command.Command.LockRelease;
import io.lockstep.kv.command.Command.NamedLeaseGrant;
import io.lockstep.kv.command.GrantReference.ByLease;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LeaseSource.ExistingLease;
import io.lockstep.kv.command.LockMode;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.LockRequest;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.kv.model.KvModel;
import io.lockstep.kv.model.ModelComparison;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Compares random runs with the model while leases hold from none to many shared locks. The index
 * of expiries stores small and large leases differently, and the other random runs have few locks.
 */
class SharedLocksRandomTest {
  private static final int ENTRIES = 12_000;
  private static final int LEASES = 6;
  private static final int NAMES = 10;
  private static final int PERMITS = 9;

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void holdersAndRetryTimesMatchTheModel() {
    KvModel model = new KvModel();
    KvStateMachine machine = new KvStateMachine(() -> {});
    IntSummaryStatistics locksOnLease = new IntSummaryStatistics();
    long now = 0;
    for (int index = 1; index <= ENTRIES; index++) {
      // Time advances in few, large steps, so that leases often have the same deadline.
      now += random.nextInt(25) == 0 ? 100 : 0;
      LeaseId lease = new LeaseId(0, 1 + random.nextInt(LEASES));
      Command command = command(lease);
      Bytes payload = RequestCodec.encode(new Request("anonymous", null, command));
      Entry entry = new Entry(index, 1, now, EntryKind.COMMAND, payload);
      AppliedResult expected = model.apply(entry);
      assertEquals(expected, machine.apply(entry), command::toString);
      machine.publish();
      LeaseView view = machine.view().lease(lease, 1);
      locksOnLease.accept(view == null ? 0 : view.locks().size());
      if (index % 500 == 0) {
        machine = Chunks.restored(Chunks.of(machine));
        new ModelComparison(model, machine.view()).compareState();
      }
    }
    assertTrue(locksOnLease.getMax() >= 12, locksOnLease::toString);
  }

  private Command command(LeaseId lease) {
    Bytes name = b("name-" + random.nextInt(NAMES));
    boolean semaphore = random.nextBoolean();
    LockName lock = semaphore ? LockName.semaphore(name) : LockName.lock(name);
    int kind = random.nextInt(200);
    if (kind == 0) {
      return new LeaseRevoke(lease);
    } else if (kind < 10) {
      return new NamedLeaseGrant(1_000L * random.nextInt(1, 3), lease.nonce());
    } else if (kind < 30) {
      return TestMachine.renew(lease);
    } else if (kind < 60) {
      return new LockRelease(lock, new ByLease(lease));
    }
    LockRequest request = semaphore ? permits() : lockRequest();
    return new LockAcquire(
        List.of(lock), new ExistingLease(lease), request, 0, SERVER, false, 7, false);
  }

  private LockRequest permits() {
    int count = random.nextInt(4) == 0 ? random.nextInt(1, PERMITS + 1) : 1;
    return LockRequest.of(new Permits(count, PERMITS), "worker");
  }

  private LockRequest lockRequest() {
    LockMode mode = random.nextInt(4) == 0 ? LockMode.EXCLUSIVE : LockMode.SHARED;
    return LockRequest.of(mode, "reader").withDelay(100L * random.nextInt(3));
  }
}
