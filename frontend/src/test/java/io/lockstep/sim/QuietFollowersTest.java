package io.lockstep.sim;

import static io.lockstep.sim.ScriptedSystem.MILLI;
import static io.lockstep.sim.ScriptedSystem.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.watch.WatchCallback;
import io.lockstep.frontend.watch.WatchQueue;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.watch.Selection;
import io.lockstep.kv.watch.WatchStep;
import io.lockstep.raft.SnapshotOptions;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.sim.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One client writes steadily at the leader. The test measures when followers publish a commit. */
class QuietFollowersTest {
  private static final int VALUE_BYTES = 8;

  /** A follower that waits for the next append is at least this late. */
  private static final long WRITE_PAUSE = 2 * MILLI;

  private static final long PROMPT = WRITE_PAUSE / 2;
  private static final long LAST_COMMIT_DELAY_MAX = 8 * MILLI;
  private static final long MEASURED = 600 * MILLI;

  private final Map<Long, Long> committedAt = new HashMap<>();
  private ScriptedSystem system;
  private SteadyWriters writers;
  private SimNode<AppliedResult> leader;
  private Follower first;
  private Follower second;

  @AfterEach
  void close() {
    system.script.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void followerWithAWatchIsNotDelayedBesideAQuietOne(long seed) {
    writeUntilFollowersAreQuiet(seed);
    first.watch();
    measure(WRITE_PAUSE * 10);
    assertTrue(first.delays.getAverage() < PROMPT, first.delays::toString);
    measure(MEASURED);
    assertTrue(first.delays.getAverage() < PROMPT, first.delays::toString);
    assertTrue(second.delays.getAverage() > WRITE_PAUSE, second.delays::toString);
    assertTrue(second.publishes < first.publishes, "the quiet follower applies no batches");
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 4})
  void quietFollowerPublishesTheLastCommitOfABurstSoon(long seed) {
    writeUntilFollowersAreQuiet(seed);
    writers.stop();
    system.script.runFor(WRITE_PAUSE);
    long last = Objects.requireNonNull(leader.raft()).status().commitIndex();
    system.script.runFor(LAST_COMMIT_DELAY_MAX);
    assertTrue(first.published >= last && second.published >= last);
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6, 7})
  void quietFollowersApplyEachCommitOfAKilledLeader(long seed) {
    writeUntilFollowersAreQuiet(seed);
    long last = Objects.requireNonNull(leader.raft()).status().commitIndex();
    system.script.kill(leader);
    writers.stop();
    assertTrue(
        system.script.runUntil(
            () -> first.published > last && second.published > last, 5 * SECOND));
  }

  private void writeUntilFollowersAreQuiet(long seed) {
    system = new ScriptedSystem(seed, SnapshotOptions.DEFAULT);
    system.script.runFor(3 * SECOND);
    leader = Objects.requireNonNull(system.cluster.leader());
    List<SimNode<AppliedResult>> followers = new ArrayList<>(system.cluster.members());
    followers.remove(leader);
    assertEquals(2, followers.size());
    first = new Follower(followers.getFirst());
    second = new Follower(followers.getLast());
    system.cluster.observe(
        (_, status) -> committedAt.putIfAbsent(status.commitIndex(), system.simulation.now()));
    writers = new SteadyWriters(system);
    writers.start(List.of(leader.index()), /* count= */ 1, VALUE_BYTES, WRITE_PAUSE);
    system.script.runFor(MEASURED);
    measure(MEASURED / 4);
    assertFalse(first.delays.getAverage() < WRITE_PAUSE, first.delays::toString);
  }

  private void measure(long nanos) {
    for (Follower follower : List.of(first, second)) {
      follower.delays = new LongSummaryStatistics();
      follower.publishes = 0;
    }
    system.script.runFor(nanos);
    assertTrue(first.delays.getCount() > 0 && second.delays.getCount() > 0);
  }

  private final class Follower implements WatchCallback {
    private final SystemService service;
    LongSummaryStatistics delays = new LongSummaryStatistics();
    long published;
    int publishes;

    Follower(SimNode<AppliedResult> node) {
      service = (SystemService) Objects.requireNonNull(node.service());
      service.onThread(coordinator -> coordinator.onPublish(this::notePublish));
    }

    private void notePublish() {
      publishes++;
      while (published < service.view().appliedIndex()) {
        Long at = committedAt.get(++published);
        if (at != null) {
          delays.accept(system.simulation.now() - at);
        }
      }
    }

    /** Opens a watch, and waits until the follower has caught up. */
    void watch() {
      Selection all = new Selection.KeyPrefix(Bytes.EMPTY);
      service.onThread(coordinator ->
          service
              .hub()
              .watch(new WatchQueue(service.hub()), all, coordinator.view().revision(), this));
      system.script.runFor(WRITE_PAUSE);
    }

    @Override
    public boolean full() {
      return false;
    }

    @Override
    public int changes(WatchStep.Changes changes) {
      return 0;
    }

    @Override
    public void gap(long oldestRevision) {
      abort();
    }

    @Override
    public void stopping() {
      abort();
    }

    @Override
    public void diverged() {
      abort();
    }

    @Override
    public void abort() {
      throw new AssertionError("the watch has ended");
    }
  }
}
