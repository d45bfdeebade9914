package io.lockstep.system.clients.java;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Condition;
import io.lockstep.client.ConflictException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Grant;
import io.lockstep.client.Grant.State;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KeyValues;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.PutOption;
import io.lockstep.client.Step;
import io.lockstep.client.Transaction;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/** No grant of these tests is renewed, so only a refused write can show its loss. */
@ExtendWith(LockstepExtension.class)
@Timeout(120)
class GuardedWritesIT {
  private static final Duration HOUR = Duration.ofHours(1);

  private final String name = "guarded/" + UUID.randomUUID();
  private final Lockstep client;
  private final LockBuilder lock;

  GuardedWritesIT(LockstepNode node) {
    client =
        Lockstep.builder()
            .endpoints(node.endpoint())
            .timeout(Duration.ofMinutes(1))
            .withoutLogging()
            .build();
    lock = client.lock(name).ttl(HOUR);
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void eachWriteOfAViewIsRefusedAndMarksTheGrantAsLost() throws Exception {
    List<Consumer<KeyValues>> writes =
        List.of(
            kv -> kv.put(name, "2"),
            kv -> kv.update(name, _ -> "2"),
            kv -> kv.delete(name),
            kv -> kv.deletePrefix(name),
            kv -> kv.add(name, 1),
            kv -> kv.addWithin(name, 1, 0, 9),
            kv -> kv.touch(name),
            kv -> kv.txn(Transaction.of(Step.delete(name))),
            kv -> kv.withConsistency(Consistency.stale()).put(name, "2"));
    for (Consumer<KeyValues> write : writes) {
      Grant grant = lock.acquire(HOUR);
      CountDownLatch lost = new CountDownLatch(1);
      grant.onLost(lost::countDown);
      KeyValues view = client.kv().guardedBy(grant);
      view.put(name, "1", PutOption.ttl(HOUR), Condition.ifHeld(grant));
      List<KeyValue> before = view.list(name);
      endLease(grant);

      assertRefused(() -> write.accept(view));

      assertEquals(State.LOST, grant.state());
      lost.await();
      assertEquals(before, view.list(name));
    }
  }

  @Test
  void refusalOfAnAsynchronousWriteLosesOnlyTheGrantThatItNames() throws Exception {
    Grant kept = lock.acquire(HOUR);
    for (Grant ended :
        List.of(
            client.lock(name + " ü;,b", name + " ü;,a").ttl(HOUR).acquire(HOUR),
            client.election(name).ttl(HOUR).campaign(HOUR),
            client.semaphore(name, 2).ttl(HOUR).acquire(HOUR),
            client.once(name, HOUR).ttl(HOUR).tryClaim().orElseThrow())) {
      endLease(ended);
      KeyValues view = client.kv().guardedBy(ended).guardedBy(kept);

      assertThrows(ExecutionException.class, view.putAsync(name, "")::get);

      assertEquals(List.of(State.LOST, State.HELD), List.of(ended.state(), kept.state()));
    }
    kept.close();
  }

  @Test
  void otherRefusalsLeaveTheGrantHeld() throws Exception {
    Grant released = lock.acquire(HOUR);
    released.close();
    try (Grant grant = lock.acquire(HOUR)) {
      KeyValues view = client.kv().guardedBy(grant);

      assertThrows(ConflictException.class, () -> view.put(name, "", Condition.ifPresent()));
      assertRefused(() -> view.put(name, "", Condition.ifHeld(released)));
      assertThrows(UnsupportedOperationException.class, () -> view.previewRevert(name, 1));

      assertEquals(List.of(State.RELEASED, State.HELD), List.of(released.state(), grant.state()));
    }
  }

  private void endLease(Grant grant) {
    client.http().call(ApiRequest.delete("/v1/leases/" + grant.leaseId()));
  }

  private static void assertRefused(Executable write) {
    assertEquals("stale-token", assertThrows(GrantLostException.class, write).code());
  }
}
