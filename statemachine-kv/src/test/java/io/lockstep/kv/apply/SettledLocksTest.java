package io.lockstep.kv.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import org.junit.jupiter.api.Test;

/**
 * After each entry, every waiter that can get a free lock has got it. So a second attempt to grant
 * the locks changes nothing.
 */
class SettledLocksTest {
  private static final long SEEDS = Long.getLong("kv.seeds", 16);
  private static final int ENTRIES = 3_000;

  @Test
  void noWaiterIsLeftForAFreeLock() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      play(seed, seed % 2 == 0 ? Profile.LOCKS : Profile.CLIENTS);
    }
  }

  private static void play(long seed, Profile profile) {
    CommandGenerator generator = new CommandGenerator(seed, profile);
    EntryApplier applier = new EntryApplier(new SafetyRules());
    State state = State.EMPTY;
    long now = 0;
    for (long index = 1; index <= ENTRIES; index++) {
      now += generator.pauseMillis();
      Request request = generator.next();
      Entry entry = new Entry(index, 1, now, EntryKind.COMMAND, RequestCodec.encode(request));
      EntryApplier.Step step = applier.apply(state, entry);
      generator.learn(step.applied());
      state = step.state();
      Draft draft = new Draft(state, new SafetyRules(), index + 1, 1, now);
      for (Lock lock : state.locks().values()) {
        LockGrants.grantNext(draft, draft.locks.require(lock.name()));
      }
      long entryIndex = index;
      assertEquals(
          state.locks().digest(),
          draft.locks.digest(),
          () -> "seed " + seed + ", entry " + entryIndex + ": " + request);
    }
  }
}
