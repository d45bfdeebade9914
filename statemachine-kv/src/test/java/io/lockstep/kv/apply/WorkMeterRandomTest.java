package io.lockstep.kv.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.EntryApplier.Step;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.kv.snapshot.Chunks;
import io.lockstep.kv.snapshot.KvSnapshot;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Applies random requests with a tiny budget and tiny steps of expiry. A second member often loads
 * a snapshot, so its trees, chunks and caches differ. Both must count the same work.
 */
class WorkMeterRandomTest {
  private static final int SEEDS = Integer.getInteger("kv.seeds", 4);
  private static final int REQUESTS = 2_000;
  private static final SafetyRules RULES =
      new SafetyRules() {
        @Override
        protected long requestUnitsMax() {
          return 7_000;
        }

        @Override
        protected long expiryStep() {
          return 1;
        }
      };

  private final EntryApplier applier = new EntryApplier(RULES);
  private int refusals;

  @Test
  void membersCountTheSameWorkAndARefusalChangesNothing() {
    for (int seed = 0; seed < SEEDS; seed++) {
      for (Profile profile :
          List.of(Profile.EVERYTHING, Profile.LOCKS, Profile.LOCKS.withShards())) {
        run(
            new CommandGenerator(seed, profile)
                .withHandOvers()
                .withTenthLevel()
                .withAllGuards()
                .withUndo(),
            "seed " + seed + " of " + profile);
      }
    }
    assertTrue(refusals > 5 * SEEDS, refusals + " refusals only");
  }

  private void run(CommandGenerator generator, String name) {
    Request raise = new Request("lockstep", null, new Command.RaiseLevel(Level.NEWEST));
    State state = applier.apply(State.EMPTY, entry(State.EMPTY, 0, raise)).state();
    State other = state;
    for (int i = 0; i < REQUESTS; i++) {
      Entry entry = entry(state, generator.pauseMillis(), generator.next());
      Step step = applier.apply(state, entry);
      Step ofOther = applier.apply(i % 97 == 0 ? reloaded(other) : other, entry);
      assertEquals(step.workUnits(), ofOther.workUnits(), name);
      assertEquals(step.state().digest(), ofOther.state().digest(), name);
      if (step.applied().result() instanceof Failure.TooMuchWork
          && state.nextDueMillis() >= entry.clusterTimeMillis()) {
        refusals++;
        assertEquals(state.revision(), step.state().revision(), name);
        assertEquals(state.leases().digest(), step.state().leases().digest(), name);
        assertEquals(state.tickets().digest(), step.state().tickets().digest(), name);
        assertEquals(
            state.shards().groups().digest(), step.state().shards().groups().digest(), name);
      }
      assertNoWaiterIsForgotten(step.state(), name);
      generator.learn(step.applied());
      generator.observe(step.state().shards());
      state = step.state();
      other = ofOther.state();
    }
  }

  /** After the backlog has ended, no lock is free for one of its waiters. */
  private void assertNoWaiterIsForgotten(State withBacklog, String name) {
    State state = withBacklog;
    long now = state.clusterTimeMillis();
    while (state.overdueMillis() > 0) {
      state =
          applier
              .apply(
                  state, new Entry(state.appliedIndex() + 1, 1, now, EntryKind.EMPTY, Bytes.EMPTY))
              .state();
    }
    Draft draft = new Draft(state, RULES, state.appliedIndex() + 1, 1, now);
    for (Lock lock : state.locks().values()) {
      if (lock.grants().isEmpty()) {
        LockGrants.grantNext(draft, lock);
        assertEquals(state.locks(), draft.locks, name);
      }
    }
  }

  private static Entry entry(State before, long pauseMillis, Request request) {
    return new Entry(
        before.appliedIndex() + 1,
        1,
        before.clusterTimeMillis() + pauseMillis,
        EntryKind.COMMAND,
        RequestCodec.encode(request));
  }

  private static State reloaded(State state) {
    return ((KvSnapshot) Chunks.restored(Chunks.of(new KvSnapshot(state))).snapshot()).state();
  }
}
