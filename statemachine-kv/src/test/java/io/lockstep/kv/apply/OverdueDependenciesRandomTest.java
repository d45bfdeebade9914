package io.lockstep.kv.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.EntryApplier.Step;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.kv.lock.Grant;
import io.lockstep.kv.lock.Lock;
import io.lockstep.kv.lock.Waiter;
import io.lockstep.kv.lock.WaiterStatus;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.Entry;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Applies each random request twice: to a state with overdue leases and waits, and to the same
 * state after all of them have ended. The results must be equal, except for the numbers of new
 * revisions.
 */
class OverdueDependenciesRandomTest {
  private static final int SEEDS = Integer.getInteger("kv.seeds", 8);
  private static final int REQUESTS = 2_000;

  /** Revisions start here, so that a pattern can find them in the text of a result. */
  private static final long FIRST_REVISION = 777_000_000_000L;

  private static final Pattern REVISION = Pattern.compile("\\b777000\\d{6}\\b");

  private final EntryApplier endsNone = applier(0, Integer.MAX_VALUE);
  private final EntryApplier endsAll = applier(Long.MAX_VALUE, Integer.MAX_VALUE);
  private int requestsWithOverdueLeases;

  private static EntryApplier applier(long step, int shardStep) {
    return new EntryApplier(
        new SafetyRules() {
          @Override
          protected long expiryStep() {
            return step;
          }

          @Override
          protected int shardStep() {
            return shardStep;
          }
        });
  }

  @InGroup(Group.SIMULATION)
  @Test
  void requestHasTheSameResultAsIfAllOverdueLeasesHadEnded() {
    for (int seed = 0; seed < SEEDS; seed++) {
      for (Profile profile : List.of(Profile.CLIENTS, Profile.LOCKS)) {
        run(seed, profile);
      }
      if (seed % 2 == 0) {
        run(seed, Profile.CLIENTS.withShards());
      }
    }
    assertTrue(requestsWithOverdueLeases > SEEDS * REQUESTS, requestsWithOverdueLeases + " only");
  }

  private void run(int seed, Profile profile) {
    CommandGenerator generator =
        new CommandGenerator(seed, profile)
            .withHandOvers()
            .withTenthLevel()
            .withAllGuards()
            .withUndo();
    State state = State.EMPTY;
    for (Command setUp :
        List.of(new Command.RaiseLevel(Level.NEWEST), new Command.RaiseRevision(FIRST_REVISION))) {
      state = apply(endsAll, state, new Request("lockstep", null, setUp)).state();
    }
    for (int i = 0; i < REQUESTS; i++) {
      long now = state.clusterTimeMillis() + generator.pauseMillis();
      Request request = generator.next();
      State allEnded = tick(Long.MAX_VALUE, state, now);
      String expected = text(apply(endsAll, allEnded, request), state);
      Step step = apply(endsNone, tick(0, state, now), request);
      String actual = text(step, state);
      // Only one of the two states may have reached a revision that the request names.
      boolean comparable =
          !(expected + actual).matches("(?s).*(RevisionUnreadable|RevertOutOfHistory).*");
      if (comparable && !awaitsHandOver(step.state(), allEnded)) {
        assertEquals(expected, actual, () -> "seed " + seed + ": " + request);
        requestsWithOverdueLeases += step.state().overdueMillis() > 0 ? 1 : 0;
      }
      generator.learn(step.applied());
      generator.observe(step.state().shards());
      state = step.state();
    }
  }

  /** Whether a waiter gets its lock only when an overdue lease ends, which may be later. */
  private static boolean awaitsHandOver(State state, State allEnded) {
    for (Lock lock : allEnded.locks().values()) {
      Lock actual = state.locks().get(lock.name());
      for (Waiter waiter : lock.queue().first(lock.queue().size())) {
        // The hand-over of several locks begins with a confirmation when the last of them is free.
        Waiter same = actual == null ? null : actual.queue().get(waiter.ticket());
        if (same != null
            && state.tickets().locksOf(waiter.ticket()).size() > 1
            && waiter.status() instanceof WaiterStatus.Confirming
            && same.status() instanceof WaiterStatus.Connected) {
          return true;
        }
      }
      for (Grant grant : lock.grants().first(lock.grants().size())) {
        if (actual != null && actual.queue().get(grant.ticket()) != null) {
          return true;
        }
      }
    }
    return false;
  }

  /** Assigns no shards, because a request does not wait for the rebalance after an expiry. */
  private static State tick(long expiryStep, State state, long now) {
    Entry empty = new Entry(state.appliedIndex() + 1, 1, now, EntryKind.EMPTY, Bytes.EMPTY);
    return applier(expiryStep, 0).apply(state, empty).state();
  }

  private static Step apply(EntryApplier applier, State state, Request request) {
    Bytes payload = RequestCodec.encode(request);
    long now = state.clusterTimeMillis();
    return applier.apply(
        state, new Entry(state.appliedIndex() + 1, 1, now, EntryKind.COMMAND, payload));
  }

  private static String text(Step step, State before) {
    return REVISION
        .matcher(step.applied().result().toString().replaceAll("endedAtRevision=\\d+", ""))
        .replaceAll(
            match -> Long.parseLong(match.group()) > before.revision() ? "new" : match.group());
  }
}
