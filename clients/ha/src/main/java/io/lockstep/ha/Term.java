package io.lockstep.ha;

import io.lockstep.client.Bytes;
import io.lockstep.client.Condition;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.KeyValues;
import io.lockstep.client.Leadership;
import io.lockstep.client.PutOption;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/** One period of leadership. Each write carries its token, so it fails once the grant has ended. */
public final class Term {
  private final KeyValues kv;
  private final Leadership leadership;
  private final CountDownLatch ended = new CountDownLatch(1);

  Term(KeyValues kv, Leadership leadership) {
    this.kv = kv;
    this.leadership = leadership;
  }

  /** Returns whether the process may act as the leader. Unlike a grant's doubt, false is final. */
  public boolean isActive() {
    if (!leadership.isHeld()) {
      end();
    }
    return ended.getCount() > 0;
  }

  /** Makes the {@link Candidacy} revoke the leadership and resign. */
  public void end() {
    ended.countDown();
  }

  void awaitEnd() throws InterruptedException {
    ended.await();
  }

  /** Writes a key. */
  public void put(String key, Bytes value) {
    guarded(guard -> kv.put(Bytes.of(key), value, guard));
  }

  /** Writes a key under a further condition. */
  public void put(String key, String value, Condition condition) {
    guarded(guard -> kv.put(key, value, guard, condition));
  }

  /** Writes a key that ends with the leadership. */
  public void putEphemeral(String key, String value) {
    guarded(guard -> kv.put(key, value, guard, PutOption.lease(leadership.leaseId())));
  }

  /** Adds 1 to a counter, and returns the sum. */
  public long increment(String key) {
    return guarded(guard -> kv.add(key, 1, guard));
  }

  /** Deletes a key if it exists. */
  public void delete(String key) {
    guarded(guard -> kv.delete(key, guard));
  }

  /** Deletes the keys with a prefix. */
  public void deletePrefix(String prefix) {
    guarded(guard -> kv.deletePrefix(prefix, guard));
  }

  private <T> T guarded(Function<Condition, T> write) {
    try {
      return write.apply(Condition.ifHeld(leadership));
    } catch (GrantLostException e) {
      // The grant itself would show the loss only at its next renewal.
      end();
      throw e;
    }
  }
}
